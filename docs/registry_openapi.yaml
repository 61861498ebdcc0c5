# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The registry's HTTP interface; docs/reference/registry_protocol.md explains it.
# tests/lint/openapi.py compares it with registry/api.hpp.
openapi: 3.1.0
info:
  title: peerkit registry
  version: 0.2.0
  license:
    name: Boost Software License 1.0
    identifier: BSL-1.0
  description: >-
    Where nodes of one network make themselves known and find each other. Every answer but metrics is JSON. Fields that
    are not described here are to be ignored; fields that are as usual may be missing. In parameters, + and %20 are
    spaces. A parameter that a path does not take is answered 400 with the code bad_query, any other path 404 with the
    code not_found, any other method 405 with method_not_allowed and the header Allow. HEAD is answered wherever GET is,
    without the body.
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
      summary: Register a node, or its new announcement
      description: >-
        The first request is answered 401 with a challenge; the second, the same with the challenge and its proof,
        registers.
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
      summary: Renew the registration of a node
      parameters:
        - $ref: "#/components/parameters/Replica"
        - $ref: "#/components/parameters/Role"
      security:
        - {}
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
      summary: Remove a node
      parameters:
        - $ref: "#/components/parameters/Replica"
        - $ref: "#/components/parameters/Role"
      security:
        - {}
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
      summary: Heartbeats that a replica received and checked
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
      summary: Free a name for another key at once
      description: >-
        For operators, at the root. The node that has the name is removed, and no other key keeps a right to it.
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
      summary: List nodes, page by page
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
      summary: The whole state, page by page
      parameters:
        - $ref: "#/components/parameters/Since"
        - $ref: "#/components/parameters/Epoch"
        - $ref: "#/components/parameters/Base"
        - $ref: "#/components/parameters/Wait"
        - $ref: "#/components/parameters/Replica"
        - $ref: "#/components/parameters/Role"
      security:
        - {}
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
      summary: Whether the registry works, and its role
      parameters:
        - $ref: "#/components/parameters/Replica"
        - $ref: "#/components/parameters/Role"
      security:
        - {}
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
      summary: Metrics for Prometheus
      parameters:
        - $ref: "#/components/parameters/Replica"
        - $ref: "#/components/parameters/Role"
      security:
        - {}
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
      description: The token that nodes show, where the registry wants one.
    registries:
      type: http
      scheme: bearer
      description: The token that registries show each other, together with the header peerkit-replica.
  parameters:
    Replica:
      name: peerkit-replica
      in: header
      description: The name of a replica; needs the token.
      schema: {type: string, maxLength: 63}
    Role:
      name: peerkit-role
      in: header
      description: The role of that replica.
      schema: {type: string, enum: [secondary, integrated]}
    Domain:
      name: domain
      in: query
      description: Nodes of this domain; empty for those that said none.
      schema: {type: string, maxLength: 254}
    Label:
      name: label
      in: query
      description: 'Conditions for labels, such as zone=a|b,!draining.'
      schema: {type: string}
    NodeRole:
      name: role
      in: query
      description: Nodes that have one of these roles; names and patterns with commas between them.
      schema: {type: string}
    Status:
      name: status
      in: query
      description: Nodes of this status.
      schema: {type: string, enum: [online, offline, any]}
    FoundBy:
      name: found_by
      in: query
      description: Nodes that look for peers in one of these ways, among others; with commas between them.
      schema: {type: string}
    Name:
      name: name
      in: query
      description: Nodes whose name begins so, or matches a pattern such as db*; several with commas between them.
      schema: {type: string}
    Limit:
      name: limit
      in: query
      description: Rows of a page at most.
      schema: {type: integer, minimum: 1, maximum: 10000, default: 1000}
    Cursor:
      name: cursor
      in: query
      description: What the last page said in next.
      schema: {type: string, pattern: '^[0-9a-fA-F]{64}$'}
    Form:
      name: form
      in: query
      description: Compact rows leave out what their record says.
      schema: {type: string, enum: [full, compact], default: full}
    Wait:
      name: wait
      in: query
      description: Seconds to wait for a change, 60 at most.
      schema: {type: integer, minimum: 0, default: 0}
    Version:
      name: version
      in: query
      description: The version that is known already; with wait.
      schema: {type: integer, minimum: 0}
    Epoch:
      name: epoch
      in: query
      description: The epoch that versions belong to.
      schema: {type: string, pattern: '^[0-9a-fA-F]{16}$'}
    Since:
      name: since
      in: query
      description: The version up to which everything is known.
      schema: {type: integer, minimum: 0}
    Base:
      name: base
      in: query
      description: What the first page of a snapshot said in base.
      schema: {type: integer, minimum: 0}
    IfNoneMatch:
      name: if-none-match
      in: header
      description: The ETag of the list that is known already.
      schema: {type: string}
  responses:
    Registered:
      description: Registered, with the lease and some peers.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Registered"
    Queued:
      description: A replica keeps it until the root is back; it may still be refused then.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Registered"
    Done:
      description: Done.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Mark"
    Nodes:
      description: A page, ascending by id.
      headers:
        etag:
          schema: {type: string}
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/NodeList"
    NotModified:
      description: The list is the one that is known.
      headers:
        etag:
          schema: {type: string}
    Changes:
      description: Rows and removals, ascending by version, each node once.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/ChangePage"
    Health:
      description: It serves, stale or not.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Health"
    Metrics:
      description: The text exposition format 0.0.4.
      content:
        text/plain:
          schema: {type: string}
    Malformed:
      description: 'malformed, bad_query, bad_record, bad_proof, wrong_network, mismatch'
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    Challenge:
      description: 'challenge: sign it with the key of the node and ask again, once, within 30 s.'
      headers:
        www-authenticate:
          schema: {type: string}
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    Forbidden:
      description: 'unauthorized, too_many'
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    UnknownNode:
      description: 'unknown_node: register again.'
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    TimedOut:
      description: 'timed_out: the request did not arrive in time.'
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    Conflict:
      description: 'name_taken, stale_record, conflicting_record'
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    SnapshotNeeded:
      description: 'snapshot_needed: ask for /api/snapshot.'
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    TooLarge:
      description: 'too_large: 64 KiB are the limit.'
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    RateLimited:
      description: 'rate_limited'
      headers:
        retry-after:
          schema: {type: string}
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Error"
    Unavailable:
      description: 'table_full, queue_full, not_root, busy, not_durable, shutting_down'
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
        status: {type: string, enum: [registered, queued, ok, deregistered]}
        node_id: {$ref: "#/components/schemas/NodeId"}
        heartbeat_interval: {type: integer, description: Seconds.}
        epoch: {$ref: "#/components/schemas/Hex16"}
        version: {type: integer, minimum: 0}
        stale: {type: boolean, description: A replica that does not reach its root.}
        behind_s: {type: integer, description: Seconds for which it has not.}
        self_preservation: {type: boolean, description: Most nodes fell silent at once; none is set offline.}
    Registration:
      type: object
      required: [record, registry_address]
      properties:
        node_name: {type: string, maxLength: 63}
        ipv6_address: {type: string, description: IPv4 as well.}
        domain: {type: string, maxLength: 253}
        registry_address: {type: string, maxLength: 261, description: 'Host and port of this registry, as the node calls it.'}
        port: {type: integer, minimum: 1, maximum: 65535}
        network: {type: string, pattern: '^[0-9a-fA-F]{32}$'}
        record: {type: string, contentEncoding: base64, description: The signed announcement of the node.}
        challenge: {type: string, pattern: '^[0-9a-fA-F]{32}$', description: Of the answer to the first request.}
        proof:
          type: string
          pattern: '^[0-9a-fA-F]{128}$'
          description: Signature over the challenge and what this request says; docs/reference/registry_protocol.md has the bytes.
        found_by: {type: string, maxLength: 63}
        lease: {$ref: "#/components/schemas/Lease16"}
        source: {type: string, description: 'Of replicas: the address of the client that asked them.'}
        removal:
          type: string
          pattern: '^[0-9a-fA-F]{16}$'
          description: 'Of replicas: the version of the last removal of this node that they know.'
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
      description: Times are milliseconds since 1970, UTC. A compact row leaves out what is as usual.
      properties:
        id: {$ref: "#/components/schemas/NodeId"}
        name: {type: string}
        status: {type: string, enum: [online, offline], default: online}
        address: {type: string}
        port: {type: integer}
        domain: {type: string}
        registry: {type: string}
        first_seen: {type: integer}
        last_heartbeat: {type: integer, description: As first_seen if it is missing.}
        uptime_s: {type: integer}
        uptime_ms: {type: integer}
        reputation: {type: integer, minimum: 0, maximum: 100, description: Share of heartbeats that came in time.}
        standing: {type: integer, minimum: 0, maximum: 25600, description: The same, finer.}
        found_by: {type: string}
        version: {type: integer}
        lease: {$ref: "#/components/schemas/Lease16"}
        record: {type: string, contentEncoding: base64}
    Removal:
      type: object
      required: [id, version]
      properties:
        id: {$ref: "#/components/schemas/NodeId"}
        version: {type: integer}
        name: {type: string}
        domain: {type: string}
        incarnation: {type: integer}
        removed_at: {type: integer}
    NodeList:
      allOf:
        - $ref: "#/components/schemas/Mark"
        - type: object
          required: [nodes]
          properties:
            nodes: {type: array, items: {$ref: "#/components/schemas/Node"}}
            next: {type: string, description: Cursor of the next page; missing in the last.}
    ChangePage:
      allOf:
        - $ref: "#/components/schemas/Mark"
        - type: object
          required: [since, to, base, more, nodes]
          properties:
            since: {type: integer}
            to: {type: integer, description: Everything up to this version is known now.}
            base: {type: integer, description: To be given with the next request of a snapshot.}
            more: {type: boolean, description: Ask again at once.}
            hash: {$ref: "#/components/schemas/Hex16"}
            usual:
              type: object
              description: What a row has that does not say otherwise.
              properties:
                domain: {type: string}
                registry: {type: string}
                found_by: {type: string}
            nodes: {type: array, items: {$ref: "#/components/schemas/Node"}}
            removed: {type: array, items: {$ref: "#/components/schemas/Removal"}}
    Health:
      type: object
      required: [status, role, epoch, version]
      properties:
        status: {type: string, enum: [ok, stale]}
        role: {type: string, enum: [root, secondary, integrated]}
        name: {type: string}
        nodes_known: {type: integer}
        queued: {type: integer}
        epoch: {$ref: "#/components/schemas/Hex16"}
        version: {type: integer}
        stale: {type: boolean}
        behind_s: {type: integer}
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
                field: {type: string, description: What of the request.}
                retry_after: {type: integer, description: Seconds.}
            challenge: {type: string, pattern: '^[0-9a-f]{32}$', description: With the code challenge.}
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
