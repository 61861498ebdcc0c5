// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Five chitchat nodes on loopback and on one thread: the time until all have the 100,000 keys that one of them sets.
// `bench_replicated_map --only converge` does the same with peerkit.
use chitchat::transport::UdpTransport;
use chitchat::{ChitchatConfig, ChitchatHandle, ChitchatId, FailureDetectorConfig, ProtocolVersion, spawn_chitchat};
use std::net::{SocketAddr, UdpSocket};
use std::time::{Duration, Instant};

const NODES: usize = 5;
const KEYS: u64 = 100_000;
/// Half of chitchat's default. Each answer sorts all keys that the other node lacks, so at a quarter of the default the
/// thread is never idle, and at an eighth the nodes fall behind and do not finish.
const GOSSIP_INTERVAL: Duration = Duration::from_millis(500);

fn free_address() -> SocketAddr {
    UdpSocket::bind("127.0.0.1:0").and_then(|socket| socket.local_addr()).expect("no free port")
}

async fn start(address: SocketAddr, seed: SocketAddr) -> ChitchatHandle {
    let config = ChitchatConfig {
        chitchat_id: ChitchatId::new(address.to_string(), 0, address),
        cluster_id: "bench".to_string(),
        gossip_interval: GOSSIP_INTERVAL,
        listen_addr: address,
        seed_nodes: vec![seed.to_string()],
        failure_detector_config: FailureDetectorConfig::default(),
        marked_for_deletion_grace_period: Duration::from_secs(3600),
        catchup_callback: None,
        extra_liveness_predicate: None,
        protocol_version: ProtocolVersion::V1,
    };
    spawn_chitchat(config, Vec::new(), &UdpTransport).await.expect("a node did not start")
}

async fn pause() {
    tokio::time::sleep(Duration::from_millis(2)).await;
}

#[tokio::main(flavor = "current_thread")]
async fn main() {
    let seed = free_address();
    let mut nodes = vec![start(seed, seed).await];
    while nodes.len() < NODES {
        nodes.push(start(free_address(), seed).await);
    }
    for node in &nodes {
        while node.chitchat().lock().await.live_nodes().count() < NODES {
            pause().await;
        }
    }

    let began = Instant::now();
    let value = "v".repeat(100);
    let writer = nodes[0].chitchat();
    let mut own = writer.lock().await;
    for number in 0..KEYS {
        own.self_node_state().set(format!("key:{:016x}", number.wrapping_mul(0x9e37_79b9_7f4a_7c15)), &value);
    }
    drop(own);
    for node in &nodes {
        let id = nodes[0].chitchat_id();
        while node.chitchat().lock().await.node_state(id).is_none_or(|state| state.max_version() < KEYS) {
            pause().await;
        }
    }
    println!("{{\"converge_s\": {:.4}}}", began.elapsed().as_secs_f64());
}
