/* Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
 *
 * Ownership, handoff and readiness for one partition of a partitioned map, with four nodes, two replicas and a write
 * quorum of two. docs/internals/topics_and_maps.md explains the rules; check.sh runs every scenario.
 *
 * Define one scenario, and RULES_0_2 or RULES_0_3 to check the rules of that release instead:
 *   ROLLOUT    in memory; each node may stop, with or without a handoff, once its predecessor is ready again
 *   CRASHES    in memory; a node may crash whenever the survivors have stopped transferring data
 *   SUSPICION  in memory; any two nodes may be suspected falsely at the same time
 *   SCALING    in memory; nodes join and drain concurrently
 *   STANDBY    as SCALING, and nodes may also step down for a failing disk and return, so that an earlier view recurs
 *   SHUTDOWN   on disk; three nodes stop and restart in any order, all within `wait_for_return`
 *   OVERLOAD   in memory; nodes crash at any time, so data may be lost. The partition then stays unavailable, or with
 *              ACCEPT_LOSS continues and reports it
 *   CREATION   on disk; nodes 0 and 1 crash, and node 3 starts blank and alone, so it creates the map again and then joins
 *   OLD_FILES  as SHUTDOWN, but every node starts from the files of release 0.2, which have neither roster nor evidence
 *
 * Abstractions: a node's index is its rendezvous rank. There is one write, which can happen at any time. A survey, the sync
 * that follows and its acknowledgement are one step. Failure detection is `members`, which each node adopts at its own
 * pace. There are no network partitions, because the map makes no promises during one.
 */
#define NODES 4
#ifdef STANDBY
#define SCALING
#endif
#ifdef OLD_FILES
#define SHUTDOWN
#endif
#ifdef SHUTDOWN
#define EVENTS 3 /* the number of stops, drains or suspicions */
#define HAS_DISKS true
#elif defined(CREATION)
#define EVENTS 2
#define HAS_DISKS true
#else
#define EVENTS 2
#define HAS_DISKS false
#endif

/* Sets of nodes are bit masks. A view holds the live nodes in its low half, and the draining ones in its high half. */
#define BIT(n) (1 << (n))
#define HAS(set, n) (((set) & BIT(n)) != 0)
#define LOWEST(set) ((set) & -(set))
#define SEVERAL(set) (((set) & ((set) - 1)) != 0)
#define LIVE(v) ((v) & 15)
#define WEIGHTED(v) (LIVE(v) & ~((v) >> 4))
#define OWNERS(v) (LOWEST(WEIGHTED(v)) | LOWEST(WEIGHTED(v) & (WEIGHTED(v) - 1)))
#define ANY(test) (test(0) || test(1) || test(2) || test(3))

#define NONE 0
#define STORED 1
#define BEHIND 2
#define CURRENT 3
#ifndef BLANK_EVIDENCE
#define BLANK_EVIDENCE NONE /* BEHIND if the node had shared its creation with another blank one */
#endif

byte running = 7, members = 7, suspected, ready = 7, complete = 3, events;
byte gets_writes = 3; /* the nodes that have been complete owners without interruption */
byte established = 7; /* the nodes that have seen the partition complete since they started */
byte view[NODES], evidence[NODES];
byte surveyed[NODES];    /* the peers merged in this view */
byte acked_by[NODES];    /* the owners that have merged this node's replica */
byte roster[NODES];      /* the nodes that may have data which this one lacks; stored with the data */
bool data[NODES], acknowledged, loss_reported;
byte rivals;      /* the nodes whose evidence stems from a second creation of the map */
byte drained;     /* nodes without a disk that have left after draining */
bool is_replacing; /* a rollout has stopped a node and not yet started its successor */

#define AGREES(n) (HAS(running, n) && view[n] == members)
#define LAGS(n) (HAS(running, n) && !AGREES(n))
#define MISSING(n) (roster[n] & ~view[n] & ~drained)
#define IS_OWNER(n) HAS(OWNERS(view[n]), n)
#define IS_INCOMPLETE(n) (HAS(OWNERS(members), n) && !HAS(complete, n))
#define IS_SETTLED (LIVE(members) == running && !ANY(LAGS))
#define IS_SYNCED (IS_SETTLED && !ANY(IS_INCOMPLETE))
/* A node without a disk is awaited only while it is a suspect. */
#define WAITS(n) (HAS(members, n) && (MISSING(n) & (HAS_DISKS -> 15 : suspected)) != 0)
#define MISSES_QUORUM(n) (HAS(members, n) && SEVERAL(MISSING(n)))
#define CAN_CATCH_UP(n) (evidence[n] == BEHIND || (evidence[n] == STORED && (established & members) != 0))
#define IS_PROVEN(n) (evidence[n] == CURRENT || (CAN_CATCH_UP(n) && IS_SETTLED && !ANY(MISSES_QUORUM)))
#define HAS_SURVEYED(n) ((surveyed[n] | BIT(n)) == LIVE(view[n]))
#define MAY_HAVE_EVENT (events < EVENTS)

#if defined(RULES_0_2) && defined(CRASHES)
/* A backup that stands in for a crashed node does not sync for a minute, even if that node cannot return. */
#define IS_FALLBACK(n) (!HAS(OWNERS(view[n] | MISSING(n)), n) && LOWEST(OWNERS(view[n])) != BIT(n))
#else
#define IS_FALLBACK(n) false
#endif
#define IS_TRANSFERRING(n) (IS_INCOMPLETE(n) && !IS_FALLBACK(n))

inline stop(n) {
#ifdef ROLLOUT
    is_replacing = true;
#endif
    running = running & ~BIT(n);
    ready = ready & ~BIT(n);
    complete = complete & ~BIT(n);
    gets_writes = gets_writes & ~BIT(n);
    surveyed[n] = 0;
    acked_by[n] = 0;
    if
    :: HAS_DISKS -> established = established & ~BIT(n); evidence[n] = (evidence[n] == NONE -> NONE : STORED)
    :: else -> data[n] = 0; evidence[n] = NONE; roster[n] = 0
    fi;
    view[n] = 0
}

inline adopt_view(n) {
    if
    :: evidence[n] == CURRENT && !HAS(gets_writes, n) && LIVE(view[n] & ~members) != 0 -> evidence[n] = BEHIND
    :: else
    fi;
    gets_writes = gets_writes & (OWNERS(members) | ~BIT(n));
    if
    :: OWNERS(view[n]) != OWNERS(members) -> complete = complete & ~BIT(n)
    :: else
    fi;
#ifndef RULES_0_3
    if /* The histories are part of the view. */
    :: HAS(rivals, n) && LIVE(members & ~rivals) != 0 ->
        evidence[n] = BLANK_EVIDENCE;
        complete = complete & ~BIT(n);
        gets_writes = gets_writes & ~BIT(n);
        established = established & ~BIT(n);
        rivals = rivals & ~BIT(n)
    :: else
    fi;
#endif
    roster[n] = roster[n] | LIVE(members);
    view[n] = members;
    surveyed[n] = 0;
    acked_by[n] = 0
}

inline pull(n, peer) {
    d_step {
        peer != n && HAS(running, n) && HAS(running, peer) && IS_OWNER(n) && !IS_FALLBACK(n) &&
            HAS(LIVE(view[n]), peer) && view[peer] == view[n] && !HAS(surveyed[n], peer) ->
        data[n] = data[n] || data[peer];
        evidence[n] = (evidence[peer] > evidence[n] -> evidence[peer] : evidence[n]);
        surveyed[n] = surveyed[n] | BIT(peer);
        acked_by[peer] = (IS_OWNER(peer) -> 0 : acked_by[peer] | BIT(n))
    }
}

inline write(n, backup) {
    d_step {
        backup != n && !acknowledged && HAS(complete, n) && HAS(running, backup) &&
            LOWEST(OWNERS(view[n])) == BIT(n) && OWNERS(view[n]) == (BIT(n) | BIT(backup)) &&
            OWNERS(view[backup]) == OWNERS(view[n]) ->
        acknowledged = true;
        data[n] = true;
        data[backup] = true
    }
}

#define IS_LOST(n) (evidence[n] == NONE || (!IS_PROVEN(n) && ANY(MISSES_QUORUM)))
/* The other scenarios assert that no loss is ever declared, so they must be able to declare one. */
#if defined(OVERLOAD) && !defined(ACCEPT_LOSS)
#define MAY_CONTINUE(n) (!IS_LOST(n))
#else
#define MAY_CONTINUE(n) true
#endif

#ifdef RULES_0_2
#define MAY_COMPLETE(n) true
#define MAY_RELEASE(n) true
#define MAY_BE_READY(n) true
#else
#define MAY_COMPLETE(n) (IS_PROVEN(n) || (IS_SETTLED && !ANY(WAITS) && MAY_CONTINUE(n)))
#define MAY_RELEASE(n) (SEVERAL(OWNERS(view[n])) && !(HAS_DISKS && HAS(members >> 4, n)))
#define MAY_BE_READY(n) IS_SYNCED
#endif
#define IS_HANDED_OFF(n) (!IS_OWNER(n) && OWNERS(view[n]) != 0 && acked_by[n] == OWNERS(view[n]))

#if defined(ROLLOUT)
#define MAY_STOP (!is_replacing && ready == running)
#elif defined(CRASHES)
#define MAY_STOP (IS_SETTLED && !ANY(IS_TRANSFERRING) && SEVERAL(running))
#elif defined(SHUTDOWN)
#define MAY_STOP true
#elif defined(CREATION)
#define MAY_STOP (n < 2)
#elif defined(OVERLOAD)
#define MAY_STOP (SEVERAL(running) && AGREES(2) && n != 2) /* a witness has to survive */
#else
#define MAY_STOP false
#endif

proctype node(byte n) {
end:
    do
    /* The protocol. */
    :: d_step { LAGS(n) && HAS(LIVE(members), n) -> adopt_view(n) }
    :: pull(n, 0) :: pull(n, 1) :: pull(n, 2) :: pull(n, 3)
    :: write(n, 1) :: write(n, 2) :: write(n, 3)
    :: d_step {
           HAS(running, n) && IS_OWNER(n) && !HAS(complete, n) && HAS_SURVEYED(n) && MAY_COMPLETE(n) ->
#ifndef RULES_0_2
           loss_reported = loss_reported || IS_LOST(n);
#endif
           evidence[n] = CURRENT;
           gets_writes = gets_writes | BIT(n);
           complete = complete | BIT(n)
       }
    :: d_step { HAS(running, n) && IS_HANDED_OFF(n) && MAY_RELEASE(n) -> data[n] = 0; evidence[n] = NONE }
#ifdef ROLLOUT
    :: d_step { HAS(running & ~ready & ~(members >> 4), n) && MAY_BE_READY(n) -> ready = ready | BIT(n) }
#endif
#ifndef RULES_0_2
    :: d_step { HAS_DISKS && HAS(running, n) && IS_SYNCED && OWNERS(members) != 0 -> established = established | BIT(n) }
    :: d_step { HAS(running, n) && IS_SYNCED && SEVERAL(OWNERS(members)) -> roster[n] = roster[n] & members }
#endif

    /* A read. Only a node that agrees with the others on membership makes a promise. */
    :: d_step {
           AGREES(n) && HAS(complete, n) ->
#ifdef ACCEPT_LOSS
           assert(data[n] == acknowledged || loss_reported)
#else
           assert(data[n] == acknowledged && !loss_reported)
#endif
       }

    /* The environment. */
    :: d_step {
           !HAS(running | members, n) ->
#ifdef CREATION
           if
           :: n == 3 ->
               rivals = BIT(n);
               view[n] = BIT(n);
               evidence[n] = CURRENT;
               complete = complete | BIT(n);
               gets_writes = gets_writes | BIT(n);
               established = established | BIT(n)
           :: else
           fi;
#endif
           running = running | BIT(n);
           members = members | BIT(n);
           drained = drained & ~BIT(n);
           is_replacing = false
       }
    :: d_step { HAS(members & ~running, n) -> members = members & ~(BIT(n) | BIT(n + 4)) }
    :: d_step { HAS(running, n) && MAY_HAVE_EVENT && MAY_STOP -> events++; stop(n) }
#if defined(SCALING) || defined(SHUTDOWN) || defined(ROLLOUT)
    :: d_step {
           HAS(WEIGHTED(members) & running, n) && MAY_HAVE_EVENT && SEVERAL(WEIGHTED(members)) &&
#ifndef SCALING
               MAY_STOP &&
#endif
               AGREES(n) ->
           events++;
           members = members | BIT(n + 4);
           ready = ready & ~BIT(n)
       }
    :: d_step {
           HAS(running & (members >> 4), n) && AGREES(n) && IS_HANDED_OFF(n) ->
           stop(n);
           drained = (HAS_DISKS -> 0 : drained | BIT(n))
       }
#endif
#ifdef STANDBY
    :: d_step { /* To its peers, a standby looks like a draining node. It applies its own announcement at once. */
           HAS(running & (members >> 4), n) ->
           adopt_view(n);
           members = members & ~BIT(n + 4);
           adopt_view(n)
       }
#endif
#ifdef SUSPICION
    :: d_step {
           HAS(members, n) && MAY_HAVE_EVENT && !SEVERAL(suspected) ->
           events++;
           members = members & ~BIT(n);
           suspected = suspected | BIT(n)
       }
    :: d_step { /* A refutation makes the node survey its peers again. */
           HAS(suspected, n) ->
           members = members | BIT(n);
           suspected = suspected & ~BIT(n);
           complete = complete & ~BIT(n);
           gets_writes = gets_writes & ~BIT(n);
           evidence[n] = (evidence[n] == CURRENT -> BEHIND : evidence[n]);
           surveyed[n] = 0
       }
#endif
    od
}

init {
    atomic {
        view[0] = 7; view[1] = 7; view[2] = 7;
        roster[0] = 7; roster[1] = 7; roster[2] = 7;
        evidence[0] = CURRENT; evidence[1] = CURRENT;
#ifdef OLD_FILES
        if /* The write may precede the shutdown. */
        :: acknowledged = true; data[0] = true; data[1] = true
        :: skip
        fi;
        running = 0; members = 0; ready = 0; complete = 0; gets_writes = 0; established = 0;
        view[0] = 0; view[1] = 0; view[2] = 0;
        evidence[0] = STORED; evidence[1] = STORED; evidence[2] = STORED;
        events = EVENTS - 1;
#ifdef RULES_0_3
        roster[0] = 0; roster[1] = 0; roster[2] = 0; /* today, the configured peers stand in for the roster */
#endif
#endif
        run node(0); run node(1); run node(2);
#ifndef SHUTDOWN
        run node(3)
#endif
    }
}
