# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The registry's HTTP interface; docs/reference/registry_protocol.md explains it.
# tests/lint/openapi.py compares it with registry_server/api.hpp.
openapi: 3.1.0
info:
  title: peerkit registry
  version: 0.5.0
  license:
    name: Boost Software License 1.0
    identifier: BSL-1.0
  description: >-
    A rendezvous service through which the nodes of one network register and discover each other. All responses except
    metrics are JSON. Clients must ignore unknown fields, and fields with default values may be omitted. In query
    parameters, both + and %20 decode to a space. An unknown parameter returns 400 (bad_query), an unknown path 404
    (not_found), and an unsupported method 405 (method_not_allowed) with an Allow header. Every GET route also supports
    HEAD.
servers:
  - url: http://{host}:{port}
    variables:
      host:
        default: 127.0.0.1
      port:
        default: "8000"
paths:
  /api/register:
    post:
      operationId: register
      summary: Register a node or update its member record
      description: >-
        Registration is a challenge-response exchange. The first request returns 401 with a challenge. Resend it with
        the challenge and a signed proof to register.
      parameters:
        - $ref: "#/components/parameters/Replica"
        - $ref: "#/components/parameters/Role"
      security:
        - {}
        - nodes: []
        - registries: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Registration"
      responses:
        "200":
          $ref: "#/components/responses/Registered"
        "202":
          $ref: "#/components/responses/Queued"
        "400":
          $ref: "#/components/responses/Malformed"
        "401":
          $ref: "#/components/responses/Challenge"
        "403":
          $ref: "#/components/responses/Forbidden"
        "408":
          $ref: "#/components/responses/TimedOut"
        "409":
          $ref: "#/components/responses/Conflict"
        "413":
          $ref: "#/components/responses/TooLarge"
        "429":
          $ref: "#/components/responses/RateLimited"
        "503":
          $ref: "#/components/responses/Unavailable"
  /api/heartbeat:
    post:
      operationId: heartbeat
      summary: Renew a node's lease
      parameters:
        - $ref: "#/components/parameters/Replica"
        - $ref: "#/components/parameters/Role"
      security:
        - {}
        - nodes: []
        - registries: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Lease"
      responses:
        "200":
          $ref: "#/components/responses/Done"
        "400":
          $ref: "#/components/responses/Malformed"
        "403":
          $ref: "#/components/responses/Forbidden"
        "404":
          $ref: "#/components/responses/UnknownNode"
        "408":
          $ref: "#/components/responses/TimedOut"
        "413":
          $ref: "#/components/responses/TooLarge"
        "429":
          $ref: "#/components/responses/RateLimited"
        "503":
          $ref: "#/components/responses/Unavailable"
  /api/deregister:
    post:
      operationId: deregister
      summary: Deregister a node
      parameters:
        - $ref: "#/components/parameters/Replica"
        - $ref: "#/components/parameters/Role"
      security:
        - {}
        - nodes: []
        - registries: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Lease"
      responses:
        "200":
          $ref: "#/components/responses/Done"
        "202":
          $ref: "#/components/responses/Queued"
        "400":
          $ref: "#/components/responses/Malformed"
        "403":
          $ref: "#/components/responses/Forbidden"
        "404":
          $ref: "#/components/responses/UnknownNode"
        "408":
          $ref: "#/components/responses/TimedOut"
        "413":
          $ref: "#/components/responses/TooLarge"
        "429":
          $ref: "#/components/responses/RateLimited"
        "503":
          $ref: "#/components/responses/Unavailable"
  /api/heartbeats:
    post:
      operationId: heartbeats
      summary: Forward heartbeats that a replica has verified
      parameters:
        - $ref: "#/components/parameters/Replica"
        - $ref: "#/components/parameters/Role"
      security:
        - registries: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Heartbeats"
      responses:
        "200":
          $ref: "#/components/responses/Done"
        "400":
          $ref: "#/components/responses/Malformed"
        "403":
          $ref: "#/components/responses/Forbidden"
        "408":
          $ref: "#/components/responses/TimedOut"
        "413":
          $ref: "#/components/responses/TooLarge"
        "429":
          $ref: "#/components/responses/RateLimited"
        "503":
          $ref: "#/components/responses/Unavailable"
  /api/release:
    post:
      operationId: release
      summary: Release a name for immediate use by another identity
      description: >-
        An administrative call to the root. It removes the node that holds the name and clears any reservation.
      security:
        - registries: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [node_name]
              properties:
                node_name: {type: string, maxLength: 63}
                domain: {type: string, maxLength: 253}
      responses:
        "200":
          $ref: "#/components/responses/Done"
        "400":
          $ref: "#/components/responses/Malformed"
        "403":
          $ref: "#/components/responses/Forbidden"
        "404":
          $ref: "#/components/responses/UnknownNode"
        "408":
          $ref: "#/components/responses/TimedOut"
        "413":
          $ref: "#/components/responses/TooLarge"
        "429":
          $ref: "#/components/responses/RateLimited"
        "503":
          $ref: "#/components/responses/Unavailable"
  /api/nodes:
    get:
      operationId: nodes
      summary: List nodes, with filters and pagination
      parameters:
        - $ref: "#/components/parameters/Domain"
        - $ref: "#/components/parameters/Label"
        - $ref: "#/components/parameters/NodeRole"
        - $ref: "#/components/parameters/Status"
        - $ref: "#/components/parameters/FoundBy"
        - $ref: "#/components/parameters/Name"
        - $ref: "#/components/parameters/Limit"
        - $ref: "#/components/parameters/Cursor"
        - $ref: "#/components/parameters/Form"
        - $ref: "#/components/parameters/Wait"
        - $ref: "#/components/parameters/Version"
        - $ref: "#/components/parameters/Epoch"
        - $ref: "#/components/parameters/IfNoneMatch"
        - $ref: "#/components/parameters/Replica"
        - $ref: "#/components/parameters/Role"
      security:
        - {}
        - nodes: []
        - registries: []
      responses:
        "200":
          $ref: "#/components/responses/Nodes"
        "304":
          $ref: "#/components/responses/NotModified"
        "400":
          $ref: "#/components/responses/Malformed"
        "403":
          $ref: "#/components/responses/Forbidden"
        "429":
          $ref: "#/components/responses/RateLimited"
        "503":
          $ref: "#/components/responses/Unavailable"
  /api/changes:
    get:
      operationId: changes
      summary: List changes since a version
      parameters:
        - $ref: "#/components/parameters/Since"
        - $ref: "#/components/parameters/Epoch"
        - $ref: "#/components/parameters/Base"
        - $ref: "#/components/parameters/Wait"
        - $ref: "#/components/parameters/Replica"
        - $ref: "#/components/parameters/Role"
      security:
        - {}
        - nodes: []
        - registries: []
      responses:
        "200":
          $ref: "#/components/responses/Changes"
        "400":
          $ref: "#/components/responses/Malformed"
        "403":
          $ref: "#/components/responses/Forbidden"
        "410":
          $ref: "#/components/responses/SnapshotNeeded"
        "429":
          $ref: "#/components/responses/RateLimited"
        "503":
          $ref: "#/components/responses/Unavailable"
  /api/snapshot:
    get:
      operationId: snapshot
      summary: Fetch a paginated snapshot of the full state
      parameters:
        - $ref: "#/components/parameters/Since"
        - $ref: "#/components/parameters/Epoch"
        - $ref: "#/components/parameters/Base"
        - $ref: "#/components/parameters/Wait"
        - $ref: "#/components/parameters/Replica"
        - $ref: "#/components/parameters/Role"
      security:
        - {}
        - nodes: []
        - registries: []
      responses:
        "200":
          $ref: "#/components/responses/Changes"
        "400":
          $ref: "#/components/responses/Malformed"
        "403":
          $ref: "#/components/responses/Forbidden"
        "410":
          $ref: "#/components/responses/SnapshotNeeded"
        "429":
          $ref: "#/components/responses/RateLimited"
        "503":
          $ref: "#/components/responses/Unavailable"
  /health:
    get:
      operationId: health
      summary: Get the registry's health and role
      description: If the registry has a client token and the request lacks it, the response has only `status`.
      parameters:
        - $ref: "#/components/parameters/Replica"
        - $ref: "#/components/parameters/Role"
      security:
        - {}
        - nodes: []
        - registries: []
      responses:
        "200":
          $ref: "#/components/responses/Health"
        "400":
          $ref: "#/components/responses/Malformed"
        "403":
          $ref: "#/components/responses/Forbidden"
        "429":
          $ref: "#/components/responses/RateLimited"
        "503":
          $ref: "#/components/responses/Unavailable"
  /metrics:
    get:
      operationId: metrics
      summary: Get Prometheus metrics
      parameters:
        - $ref: "#/components/parameters/Replica"
        - $ref: "#/components/parameters/Role"
      security:
        - {}
        - nodes: []
        - registries: []
      responses:
        "200":
          $ref: "#/components/responses/Metrics"
        "400":
          $ref: "#/components/responses/Malformed"
        "403":
          $ref: "#/components/responses/Forbidden"
        "429":
          $ref: "#/components/responses/RateLimited"
        "503":
          $ref: "#/components/responses/Unavailable"
components:
  securitySchemes:
    nodes:
      type: http
      scheme: bearer
      description: The client token. If the registry has one, every route except /health requires it or the shared secret.
    registries:
      type: http
      scheme: bearer
      description: The secret shared by the registries. Replicas send it with the peerkit-replica header.
  parameters:
    Replica:
      name: peerkit-replica
      in: header
      description: The calling replica's name. Requires the shared secret.
      schema: {type: string, maxLength: 63}
    Role:
      name: peerkit-role
      in: header
      description: The calling replica's role.
      schema: {type: string, enum: [secondary, integrated]}
    Domain:
      name: domain
      in: query
      description: Filter by domain. An empty value selects nodes that registered without one.
      schema: {type: string, maxLength: 254}
    Label:
      name: label
      in: query
      description: 'A label filter, such as zone=a|b,!draining.'
      schema: {type: string}
    NodeRole:
      name: role
      in: query
      description: Comma-separated role names or patterns. A node must match at least one.
      schema: {type: string}
    Status:
      name: status
      in: query
      description: Filter by status.
      schema: {type: string, enum: [online, offline, any]}
    FoundBy:
      name: found_by
      in: query
      description: Comma-separated discovery strategies. A node must use at least one.
      schema: {type: string}
    Name:
      name: name
      in: query
      description: Comma-separated name prefixes or patterns, such as db*.
      schema: {type: string}
    Limit:
      name: limit
      in: query
      description: Maximum number of nodes per page.
      schema: {type: integer, format: int64, minimum: 1, maximum: 10000, default: 1000}
    Cursor:
      name: cursor
      in: query
      description: The `next` value from the previous page.
      schema: {type: string, pattern: '^[0-9a-fA-F]{64}$'}
    Form:
      name: form
      in: query
      description: The compact form omits fields that the member record already contains.
      schema: {type: string, enum: [full, compact], default: full}
    Wait:
      name: wait
      in: query
      description: Long-poll timeout in seconds, capped at 60.
      schema: {type: integer, format: int64, minimum: 0, default: 0}
    Version:
      name: version
      in: query
      description: The version that the client already has. Use with `wait`.
      schema: {type: integer, format: int64, minimum: 0}
    Epoch:
      name: epoch
      in: query
      description: The epoch of the version given in `version` or `since`.
      schema: {type: string, pattern: '^[0-9a-fA-F]{16}$'}
    Since:
      name: since
      in: query
      description: Return changes after this version.
      schema: {type: integer, format: int64, minimum: 0}
    Base:
      name: base
      in: query
      description: The `base` value from the snapshot's first page.
      schema: {type: integer, format: int64, minimum: 0}
    IfNoneMatch:
      name: if-none-match
      in: header
      description: The ETag of the client's cached list.
      schema: {type: string}
  responses:
    Registered:
      description: The node is registered. The response contains its lease and some peers.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Registered"
    Queued:
      description: A replica has queued the write until the root returns. The root may still reject it.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Registered"
    Done:
      description: The request succeeded.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Mark"
    Nodes:
      description: A page of nodes, in ascending order of id.
      headers:
        etag:
          schema: {type: string}
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/NodeList"
    NotModified:
      description: The list has not changed.
      headers:
        etag:
          schema: {type: string}
    Changes:
      description: Updates and removals in ascending order of version, at most one per node.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/ChangePage"
    Health:
      description: The registry is serving requests, possibly from stale data.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Health"
    Metrics:
      description: Metrics in the Prometheus text exposition format 0.0.4.
      content:
        text/plain:
          schema: {type: string}
    Malformed:
      description: 'Invalid request: malformed, bad_query, bad_record, bad_proof, wrong_network, wrong_registry or mismatch.'
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    Challenge:
      description: Sign the single-use `challenge` with the node's key and resend the request within 30 s.
      headers:
        www-authenticate:
          schema: {type: string}
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    Forbidden:
      description: The token is missing or wrong (unauthorized), or the source has too many nodes (too_many).
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    UnknownNode:
      description: The node or its lease is unknown (unknown_node). Register again.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    TimedOut:
      description: The request did not arrive in time (timed_out).
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    Conflict:
      description: 'Conflict with an existing registration: name_taken, stale_record or conflicting_record.'
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    SnapshotNeeded:
      description: The requested changes are unavailable (snapshot_needed). Start over from /api/snapshot.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    TooLarge:
      description: The request body exceeds 64 KiB (too_large).
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    RateLimited:
      description: The source has exceeded its rate limit (rate_limited).
      headers:
        retry-after:
          schema: {type: string}
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    Unavailable:
      description: 'Unavailable: table_full, queue_full, not_root, busy, not_durable or shutting_down.'
      headers:
        retry-after:
          schema: {type: string}
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
  schemas:
    Hex16: {type: string, pattern: '^[0-9a-f]{16}$'}
    Lease16: {type: string, pattern: '^[0-9a-fA-F]{32}$'}
    NodeId: {type: string, pattern: '^[0-9a-fA-F]{64}$'}
    Mark:
      type: object
      required: [epoch, version]
      properties:
        status: {type: string, enum: [registered, queued, ok, deregistered, released]}
        node_id: {$ref: "#/components/schemas/NodeId"}
        heartbeat_interval: {type: integer, format: int64, description: Seconds between heartbeats.}
        epoch: {$ref: "#/components/schemas/Hex16"}
        version: {type: integer, format: int64, minimum: 0}
        stale: {type: boolean, description: True if this replica cannot reach its root.}
        behind_s: {type: integer, format: int64, description: Seconds since a stale replica last heard from its root.}
        self_preservation: {type: boolean, description: True while most nodes are silent and none is marked offline.}
    Registration:
      type: object
      required: [record, registry_address]
      properties:
        node_name: {type: string, maxLength: 63}
        ipv6_address: {type: string, description: Also accepts an IPv4 address.}
        domain: {type: string, maxLength: 253}
        registry_address: {type: string, maxLength: 261, description: The host and port used to reach this registry.}
        port: {type: integer, format: int64, minimum: 1, maximum: 65535}
        network: {type: string, pattern: '^[0-9a-fA-F]{32}$'}
        record: {type: string, contentEncoding: base64, description: The node's signed member record.}
        challenge: {type: string, pattern: '^[0-9a-fA-F]{32}$', description: The challenge from the 401 response.}
        proof:
          type: string
          pattern: '^[0-9a-fA-F]{128}$'
          description: Signature over the challenge and request fields; see docs/reference/registry_protocol.md.
        found_by: {type: string, maxLength: 63}
        lease: {$ref: "#/components/schemas/Lease16"}
        source: {type: string, description: Set by replicas to the original client's address.}
        removal:
          type: string
          pattern: '^[0-9a-fA-F]{16}$'
          description: Set by replicas to the version of this node's last known removal.
    Lease:
      type: object
      required: [node_id, lease]
      properties:
        node_id: {$ref: "#/components/schemas/NodeId"}
        lease: {$ref: "#/components/schemas/Lease16"}
    Heartbeats:
      type: object
      required: [nodes]
      properties:
        replica: {type: string, maxLength: 63}
        nodes: {type: array, maxItems: 900, items: {$ref: "#/components/schemas/NodeId"}}
    Registered:
      allOf:
        - $ref: "#/components/schemas/Mark"
        - type: object
          properties:
            lease: {$ref: "#/components/schemas/Lease16"}
            peers: {type: array, maxItems: 16, items: {$ref: "#/components/schemas/Node"}}
    Node:
      type: object
      required: [record]
      description: Timestamps are in milliseconds since the Unix epoch. The compact form omits default values.
      properties:
        id: {$ref: "#/components/schemas/NodeId"}
        name: {type: string}
        status: {type: string, enum: [online, offline], default: online}
        address: {type: string}
        port: {type: integer, format: int64}
        domain: {type: string}
        registry: {type: string}
        first_seen: {type: integer, format: int64}
        last_heartbeat: {type: integer, format: int64, description: Defaults to first_seen.}
        uptime_s: {type: integer, format: int64}
        uptime_ms: {type: integer, format: int64}
        reputation: {type: integer, format: int64, minimum: 0, maximum: 100, description: Percentage of heartbeats received on time.}
        standing: {type: integer, format: int64, minimum: 0, maximum: 25600, description: The reputation at a finer resolution.}
        found_by: {type: string}
        version: {type: integer, format: int64}
        lease: {$ref: "#/components/schemas/Lease16"}
        record: {type: string, contentEncoding: base64}
    Removal:
      type: object
      required: [id, version]
      properties:
        id: {$ref: "#/components/schemas/NodeId"}
        version: {type: integer, format: int64}
        name: {type: string}
        domain: {type: string}
        incarnation: {type: integer, format: int64}
        removed_at: {type: integer, format: int64}
    NodeList:
      allOf:
        - $ref: "#/components/schemas/Mark"
        - type: object
          required: [nodes]
          properties:
            nodes: {type: array, items: {$ref: "#/components/schemas/Node"}}
            next: {type: string, description: Cursor for the next page. Absent on the last page.}
    ChangePage:
      allOf:
        - $ref: "#/components/schemas/Mark"
        - type: object
          required: [since, to, base, more, nodes]
          properties:
            since: {type: integer, format: int64}
            to: {type: integer, format: int64, description: The version that the client has after applying this page.}
            base: {type: integer, format: int64, description: Pass this when requesting the next page of a snapshot.}
            more: {type: boolean, description: True if another page is available immediately.}
            hash: {$ref: "#/components/schemas/Hex16"}
            usual:
              type: object
              description: Default values for fields that a node on this page omits.
              properties:
                domain: {type: string}
                registry: {type: string}
                found_by: {type: string}
            nodes: {type: array, items: {$ref: "#/components/schemas/Node"}}
            removed: {type: array, items: {$ref: "#/components/schemas/Removal"}}
    Health:
      type: object
      required: [status]
      properties:
        status: {type: string, enum: [ok, stale]}
        role: {type: string, enum: [root, secondary, integrated]}
        name: {type: string}
        nodes_known: {type: integer, format: int64}
        queued: {type: integer, format: int64}
        epoch: {$ref: "#/components/schemas/Hex16"}
        version: {type: integer, format: int64}
        stale: {type: boolean}
        behind_s: {type: integer, format: int64}
        self_preservation: {type: boolean}
    Error:
      allOf:
        - $ref: "#/components/schemas/Mark"
        - type: object
          required: [error]
          properties:
            error:
              type: object
              required: [code, message]
              properties:
                code: {$ref: "#/components/schemas/Code"}
                message: {type: string}
                field: {type: string, description: The request field that caused the error.}
                retry_after: {type: integer, format: int64, description: Seconds to wait before retrying.}
            challenge: {type: string, pattern: '^[0-9a-f]{32}$', description: Present if the error code is challenge.}
    Code:
      type: string
      enum:
        - malformed
        - bad_query
        - not_found
        - method_not_allowed
        - too_large
        - timed_out
        - bad_record
        - bad_proof
        - wrong_network
        - wrong_registry
        - mismatch
        - challenge
        - unauthorized
        - name_taken
        - stale_record
        - conflicting_record
        - unknown_node
        - rate_limited
        - table_full
        - too_many
        - queue_full
        - not_root
        - busy
        - not_durable
        - shutting_down
        - snapshot_needed
        - wrong_content
        - root_unavailable
        - unexpected_answer
        - needs_promotion
        - bad_option
