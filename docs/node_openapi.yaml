# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
openapi: 3.1.0
info:
  title: peerkit node API
  version: 0.5.0
  description: |
    The HTTP API of peerkit-node; docs/reference/http.md explains its behaviour. Later releases may add fields.

    A streaming response's schema describes one line of NDJSON, or the data of one server-sent event. Under /maps, /ttl
    and /counters, the query parameter `key` can replace the last path segment. Conditional writes are refused with 400.
  license: { name: Boost Software License 1.0, identifier: BSL-1.0 }
servers:
  - url: http://127.0.0.1:8000
security:
  - {}
  - token: []
paths:
  /:
    get:
      operationId: getDashboard
      summary: The dashboard
      responses:
        "200":
          description: Success
          content:
            text/html: { schema: { type: string } }
        default: { $ref: "#/components/responses/Error" }
  /live:
    get:
      operationId: getLiveness
      summary: A liveness probe, with only the status
      responses:
        "200":
          description: Success
          content:
            application/json: { schema: { $ref: "#/components/schemas/Health" } }
        "503":
          description: The node is leaving
          content:
            application/json: { schema: { $ref: "#/components/schemas/Health" } }
        default: { $ref: "#/components/responses/Error" }
  /health:
    get:
      operationId: getHealth
      summary: The state of the node, its members and its maps
      parameters:
        - $ref: "#/components/parameters/prefer"
      responses:
        "200":
          description: Success
          content:
            application/json: { schema: { $ref: "#/components/schemas/Health" } }
        "503":
          description: The node is leaving
          content:
            application/json: { schema: { $ref: "#/components/schemas/Health" } }
        default: { $ref: "#/components/responses/Error" }
  /ready:
    get:
      operationId: getReadiness
      summary: Whether the node is ready
      responses:
        "200":
          description: Success
          content:
            application/json: { schema: { $ref: "#/components/schemas/Readiness" } }
        "503":
          description: The node is not ready
          content:
            application/json: { schema: { $ref: "#/components/schemas/Readiness" } }
        default: { $ref: "#/components/responses/Error" }
  /members:
    get:
      operationId: listMembers
      summary: List members
      parameters:
        - $ref: "#/components/parameters/name"
        - $ref: "#/components/parameters/role"
        - $ref: "#/components/parameters/capability"
        - $ref: "#/components/parameters/service"
        - $ref: "#/components/parameters/filter"
        - $ref: "#/components/parameters/passing"
        - $ref: "#/components/parameters/stable"
        - $ref: "#/components/parameters/departed"
        - $ref: "#/components/parameters/state"
        - $ref: "#/components/parameters/nearest"
        - $ref: "#/components/parameters/idPrefix"
        - $ref: "#/components/parameters/impaired"
        - $ref: "#/components/parameters/explain"
      responses:
        "200":
          description: Success
          content:
            application/json: { schema: { $ref: "#/components/schemas/MembersOrExplanation" } }
        default: { $ref: "#/components/responses/Error" }
  /services:
    get:
      operationId: listServices
      summary: List the services of all members
      parameters:
        - $ref: "#/components/parameters/name"
        - $ref: "#/components/parameters/role"
        - $ref: "#/components/parameters/capability"
        - $ref: "#/components/parameters/service"
        - $ref: "#/components/parameters/filter"
        - $ref: "#/components/parameters/passing"
        - $ref: "#/components/parameters/stable"
        - $ref: "#/components/parameters/departed"
        - $ref: "#/components/parameters/state"
        - $ref: "#/components/parameters/nearest"
        - $ref: "#/components/parameters/idPrefix"
        - $ref: "#/components/parameters/impaired"
        - $ref: "#/components/parameters/prefer"
      responses:
        "200":
          description: Success
          content:
            application/json: { schema: { $ref: "#/components/schemas/Services" } }
        default: { $ref: "#/components/responses/Error" }
  /changes:
    get:
      operationId: listChanges
      summary: List the members that have changed since an earlier response, with their services
      parameters:
        - name: since
          in: query
          description: The cursor of an earlier response. If it is missing, unknown or expired, all members are listed.
          schema: { type: string }
      responses:
        "200":
          description: Success
          content:
            application/json: { schema: { $ref: "#/components/schemas/Changes" } }
        default: { $ref: "#/components/responses/Error" }
  /entries:
    get:
      operationId: listEntries
      summary: List the entries of the live members
      parameters:
        - $ref: "#/components/parameters/departed"
        - $ref: "#/components/parameters/prefix"
        - $ref: "#/components/parameters/member"
      responses:
        "200":
          description: Success
          content:
            application/json: { schema: { $ref: "#/components/schemas/Entries" } }
        default: { $ref: "#/components/responses/Error" }
  /probes:
    get:
      operationId: getProbeOrder
      summary: The probe ring
      parameters:
        - name: around
          in: query
          description: Only the member with this id and its two neighbours; nothing if it is not in the ring
          schema: { type: string }
      responses:
        "200":
          description: Success
          content:
            application/json: { schema: { $ref: "#/components/schemas/ProbeOrder" } }
        default: { $ref: "#/components/responses/Error" }
  /keys:
    get:
      operationId: listKeyIds
      summary: The ids of the network keys
      responses:
        "200":
          description: Success
          content:
            application/json: { schema: { $ref: "#/components/schemas/KeyIds" } }
        default: { $ref: "#/components/responses/Error" }
  /history:
    get:
      operationId: getHistory
      summary: Statistics for the last hour
      parameters:
        - name: last
          in: query
          description: Only this many of the newest samples
          schema: { type: integer, format: int64, minimum: 1 }
      responses:
        "200":
          description: Success
          content:
            application/json: { schema: { $ref: "#/components/schemas/History" } }
        default: { $ref: "#/components/responses/Error" }
  /metrics:
    get:
      operationId: getMetrics
      summary: Prometheus metrics
      responses:
        "200":
          description: Success
          content:
            text/plain: { schema: { type: string } }
            application/openmetrics-text: { schema: { type: string } }
        default: { $ref: "#/components/responses/Error" }
  /sd:
    get:
      operationId: listScrapeTargets
      summary: Prometheus scrape targets
      responses:
        "200":
          description: Success
          content:
            application/json: { schema: { $ref: "#/components/schemas/ScrapeTargets" } }
        default: { $ref: "#/components/responses/Error" }
  /events:
    get:
      operationId: streamEvents
      summary: Stream events, messages, log lines and samples
      parameters:
        - name: poll
          in: query
          description: End the response after the past events, instead of waiting for new ones.
          schema: { type: boolean }
        - name: Last-Event-ID
          in: header
          description: Resume after this event. A `lagged` event reports any that are no longer available.
          schema: { type: string }
      responses:
        "200":
          description: Success
          content:
            text/event-stream: { schema: { type: string } }
        default: { $ref: "#/components/responses/Error" }
  /events/{topic}:
    parameters:
      - $ref: "#/components/parameters/topicInPath"
    post:
      operationId: broadcast
      summary: Broadcast a message
      requestBody: { $ref: "#/components/requestBodies/Bytes" }
      responses:
        "200": { $ref: "#/components/responses/Done" }
        default: { $ref: "#/components/responses/Error" }
  /queries/{topic}:
    parameters:
      - $ref: "#/components/parameters/topicInPath"
    post:
      operationId: query
      summary: Send a request to members, and stream their responses
      parameters:
        - $ref: "#/components/parameters/timeout"
        - $ref: "#/components/parameters/name"
        - $ref: "#/components/parameters/role"
        - $ref: "#/components/parameters/capability"
        - $ref: "#/components/parameters/service"
        - $ref: "#/components/parameters/filter"
        - $ref: "#/components/parameters/passing"
        - $ref: "#/components/parameters/stable"
        - $ref: "#/components/parameters/departed"
        - $ref: "#/components/parameters/state"
        - $ref: "#/components/parameters/nearest"
        - $ref: "#/components/parameters/idPrefix"
        - $ref: "#/components/parameters/impaired"
      requestBody: { $ref: "#/components/requestBodies/Bytes" }
      responses:
        "200":
          description: Success
          content:
            application/x-ndjson: { schema: { $ref: "#/components/schemas/QueryLine" } }
        default: { $ref: "#/components/responses/Error" }
  /entries/{key}:
    parameters:
      - $ref: "#/components/parameters/keyInPath"
    put:
      operationId: setEntry
      summary: Set an entry of this node
      requestBody: { $ref: "#/components/requestBodies/Bytes" }
      responses:
        "200": { $ref: "#/components/responses/Done" }
        default: { $ref: "#/components/responses/Error" }
    delete:
      operationId: eraseEntry
      summary: Erase an entry of this node
      responses:
        "200": { $ref: "#/components/responses/Done" }
        default: { $ref: "#/components/responses/Error" }
  /labels/{key}:
    parameters:
      - $ref: "#/components/parameters/keyInPath"
    put:
      operationId: setLabel
      summary: Set a label of this node
      requestBody: { $ref: "#/components/requestBodies/Text" }
      responses:
        "200": { $ref: "#/components/responses/Done" }
        default: { $ref: "#/components/responses/Error" }
    delete:
      operationId: removeLabel
      summary: Remove a label of this node
      responses:
        "200": { $ref: "#/components/responses/Done" }
        default: { $ref: "#/components/responses/Error" }
  /services/{service}:
    parameters:
      - $ref: "#/components/parameters/serviceInPath"
    put:
      operationId: setService
      summary: Set a service; the body is PORT or PORT=INFO
      parameters:
        - $ref: "#/components/parameters/check"
        - $ref: "#/components/parameters/keep"
      requestBody: { $ref: "#/components/requestBodies/Text" }
      responses:
        "200": { $ref: "#/components/responses/ServicesChanged" }
        default: { $ref: "#/components/responses/Error" }
    delete:
      operationId: removeService
      summary: Remove services
      responses:
        "200": { $ref: "#/components/responses/ServicesChanged" }
        default: { $ref: "#/components/responses/Error" }
  /maintenance/{service}:
    parameters:
      - $ref: "#/components/parameters/serviceInPath"
    put:
      operationId: startMaintenance
      summary: Start maintenance; the body is the reason
      parameters:
        - $ref: "#/components/parameters/keep"
      requestBody: { $ref: "#/components/requestBodies/Text" }
      responses:
        "200": { $ref: "#/components/responses/ServicesChanged" }
        default: { $ref: "#/components/responses/Error" }
    delete:
      operationId: endMaintenance
      summary: End maintenance
      responses:
        "200": { $ref: "#/components/responses/ServicesChanged" }
        default: { $ref: "#/components/responses/Error" }
  /checks/{service}:
    parameters:
      - $ref: "#/components/parameters/serviceInPath"
    put:
      operationId: reportHealth
      summary: Update a TTL check; the body is passing, warning or critical, and a reason
      requestBody: { $ref: "#/components/requestBodies/Text" }
      responses:
        "200": { $ref: "#/components/responses/ServicesChanged" }
        default: { $ref: "#/components/responses/Error" }
  /topics:
    get:
      operationId: subscribe
      summary: Stream pub/sub messages
      parameters:
        - $ref: "#/components/parameters/prefix"
      responses:
        "200":
          description: Success
          content:
            application/x-ndjson: { schema: { $ref: "#/components/schemas/TopicLine" } }
            text/event-stream: { schema: { $ref: "#/components/schemas/TopicLine" } }
        default: { $ref: "#/components/responses/Error" }
  /topics/{topic}:
    parameters:
      - $ref: "#/components/parameters/topicInPath"
    post:
      operationId: publish
      summary: Publish a message
      requestBody: { $ref: "#/components/requestBodies/Bytes" }
      responses:
        "200": { $ref: "#/components/responses/Done" }
        default: { $ref: "#/components/responses/Error" }
  /topic-stats:
    get:
      operationId: getTopicStats
      summary: Pub/sub counters by subscribed prefix
      responses:
        "200":
          description: Success
          content:
            application/json: { schema: { $ref: "#/components/schemas/TopicStats" } }
        default: { $ref: "#/components/responses/Error" }
  /maps/{map}:
    parameters:
      - $ref: "#/components/parameters/mapInPath"
    get:
      operationId: listOrWatch
      summary: List or watch keys
      parameters:
        - $ref: "#/components/parameters/prefix"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/keys_only"
        - $ref: "#/components/parameters/watch"
        - $ref: "#/components/parameters/snapshot"
      responses:
        "200":
          description: Success
          content:
            application/json: { schema: { $ref: "#/components/schemas/Listing" } }
            application/x-ndjson: { schema: { $ref: "#/components/schemas/WatchLine" } }
            text/event-stream: { schema: { $ref: "#/components/schemas/WatchLine" } }
        default: { $ref: "#/components/responses/Error" }
  /maps/{map}/{key}:
    parameters:
      - $ref: "#/components/parameters/mapInPath"
      - $ref: "#/components/parameters/keyInPath"
    get:
      operationId: getValue
      summary: Read a value
      responses:
        "200":
          description: Success
          content:
            application/octet-stream: { schema: { type: string, format: binary } }
        default: { $ref: "#/components/responses/Error" }
    put:
      operationId: setValue
      summary: Set a value
      parameters:
        - $ref: "#/components/parameters/ttl"
        - $ref: "#/components/parameters/ephemeral"
        - $ref: "#/components/parameters/confirm"
      requestBody: { $ref: "#/components/requestBodies/Bytes" }
      responses:
        "200": { $ref: "#/components/responses/Done" }
        default: { $ref: "#/components/responses/Error" }
    delete:
      operationId: eraseValue
      summary: Erase a value
      parameters:
        - $ref: "#/components/parameters/confirm"
      responses:
        "200": { $ref: "#/components/responses/Done" }
        default: { $ref: "#/components/responses/Error" }
  /ttl/{map}/{key}:
    parameters:
      - $ref: "#/components/parameters/mapInPath"
      - $ref: "#/components/parameters/keyInPath"
    get:
      operationId: getTtl
      summary: Read a key's TTL
      responses:
        "200":
          description: Success
          content:
            application/json: { schema: { $ref: "#/components/schemas/Ttl" } }
        default: { $ref: "#/components/responses/Error" }
    put:
      operationId: setTtl
      summary: Replace a key's TTL
      parameters:
        - $ref: "#/components/parameters/newTtl"
      responses:
        "200": { $ref: "#/components/responses/Done" }
        default: { $ref: "#/components/responses/Error" }
  /counters/{map}/{key}:
    parameters:
      - $ref: "#/components/parameters/mapInPath"
      - $ref: "#/components/parameters/keyInPath"
    get:
      operationId: getCounter
      summary: Read a counter
      responses:
        "200":
          description: Success
          content:
            application/json: { schema: { $ref: "#/components/schemas/Count" } }
        default: { $ref: "#/components/responses/Error" }
    post:
      operationId: addToCounter
      summary: Add the integer in the body, or 1 if it is empty
      parameters:
        - $ref: "#/components/parameters/ttl"
        - $ref: "#/components/parameters/confirm"
      requestBody: { $ref: "#/components/requestBodies/Text" }
      responses:
        "200": { $ref: "#/components/responses/Done" }
        default: { $ref: "#/components/responses/Error" }
    delete:
      operationId: eraseCounter
      summary: Erase a counter
      parameters:
        - $ref: "#/components/parameters/confirm"
      responses:
        "200": { $ref: "#/components/responses/Done" }
        default: { $ref: "#/components/responses/Error" }
  /backup/{map}:
    parameters:
      - $ref: "#/components/parameters/mapInPath"
    get:
      operationId: getBackupPage
      summary: Download one page of a backup
      parameters:
        - $ref: "#/components/parameters/cursor"
      responses:
        "200":
          description: Success
          headers:
            Peerkit-Cursor: { description: Absent on the last page, schema: { type: string } }
          content:
            application/octet-stream: { schema: { type: string, format: binary } }
        default: { $ref: "#/components/responses/Error" }
  /restore/{map}:
    parameters:
      - $ref: "#/components/parameters/mapInPath"
    post:
      operationId: restoreFrame
      summary: Restore one frame of a backup
      parameters:
        - name: verify
          in: query
          description: Only count the frame's keys that the map lacks
          schema: { type: boolean }
      requestBody: { $ref: "#/components/requestBodies/Bytes" }
      responses:
        "200":
          description: Success
          content:
            application/json:
              schema:
                type: object
                required: [status]
                properties:
                  status: { type: string }
                  missing: { type: integer, format: int64 }
        default: { $ref: "#/components/responses/Error" }
  /drain/{map}:
    parameters:
      - $ref: "#/components/parameters/mapInPath"
    post:
      operationId: drain
      summary: Start draining a map
      responses:
        "200": { $ref: "#/components/responses/Done" }
        default: { $ref: "#/components/responses/Error" }
    delete:
      operationId: cancelDrain
      summary: Cancel a map's drain
      responses:
        "200": { $ref: "#/components/responses/Done" }
        default: { $ref: "#/components/responses/Error" }
  /forget/{map}/{id}:
    parameters:
      - $ref: "#/components/parameters/mapInPath"
      - $ref: "#/components/parameters/idInPath"
    post:
      operationId: forgetReplica
      summary: Stop waiting for an absent replica
      responses:
        "200": { $ref: "#/components/responses/Done" }
        default: { $ref: "#/components/responses/Error" }
  /accept-loss/{map}:
    parameters:
      - $ref: "#/components/parameters/mapInPath"
    post:
      operationId: acceptLoss
      summary: Continue without the absent or damaged replicas
      responses:
        "200": { $ref: "#/components/responses/Done" }
        default: { $ref: "#/components/responses/Error" }
  /join/{address}:
    parameters:
      - $ref: "#/components/parameters/addressInPath"
    post:
      operationId: join
      summary: Contact a peer
      responses:
        "200": { $ref: "#/components/responses/Done" }
        default: { $ref: "#/components/responses/Error" }
  /force-leave/{id}:
    parameters:
      - $ref: "#/components/parameters/idInPath"
    post:
      operationId: forceLeave
      summary: Mark a failed member as left
      responses:
        "200": { $ref: "#/components/responses/Done" }
        default: { $ref: "#/components/responses/Error" }
  /prune/{id}:
    parameters:
      - $ref: "#/components/parameters/idInPath"
    post:
      operationId: prune
      summary: Remove a departed member and its entries from every node's member list
      description: Returns once gossip has begun. A running member rejoins, and a revoked one is refused with 400.
      responses:
        "200": { $ref: "#/components/responses/Done" }
        default: { $ref: "#/components/responses/Error" }
  /reload:
    post:
      operationId: reload
      summary: Reload the settings
      responses:
        "200":
          description: Success
          content:
            application/json: { schema: { $ref: "#/components/schemas/Reloaded" } }
        default: { $ref: "#/components/responses/Error" }
  /leave:
    post:
      operationId: leave
      summary: Leave the cluster and stop
      responses:
        "200": { $ref: "#/components/responses/Done" }
        default: { $ref: "#/components/responses/Error" }
components:
  securitySchemes:
    token: { type: http, scheme: bearer, description: "If the node has a token, required for everything but the dashboard and the bare status of /live, /health and /ready" }
  # The server takes a missing body for an empty one, but generated Go code crashes if an optional body is omitted.
  requestBodies:
    # With `format: binary`, a generated Python client would take a string for the name of a file to upload.
    Bytes: { description: "Raw bytes, not Base64", required: true, content: { application/octet-stream: { schema: { type: string, format: byte } } } }
    Text: { required: true, content: { text/plain: { schema: { type: string } } } }
  responses:
    Done:
      description: Success
      content:
        application/json: { schema: { $ref: "#/components/schemas/Done" } }
    ServicesChanged:
      description: The services that were changed
      content:
        application/json: { schema: { $ref: "#/components/schemas/ServicesChanged" } }
    Error:
      description: 400 invalid request, 401 missing or wrong token, 403 no access, 404 not found, 409 conflict, 413 too large, 503 retry later, 507 full
      content:
        application/json: { schema: { $ref: "#/components/schemas/Error" } }
  parameters:
    mapInPath:
      name: map
      in: path
      required: true
      description: The map's name
      schema: { type: string }
    keyInPath:
      name: key
      in: path
      required: true
      description: The key, percent-encoded
      schema: { type: string }
    topicInPath:
      name: topic
      in: path
      required: true
      description: The topic
      schema: { type: string }
    idInPath:
      name: id
      in: path
      required: true
      description: A full node id
      schema: { type: string }
    addressInPath:
      name: address
      in: path
      required: true
      description: An IP address and port
      schema: { type: string }
    serviceInPath:
      name: service
      in: path
      required: true
      description: A service name, or a pattern where several can match
      schema: { type: string }
    name:
      name: name
      in: query
      description: Only members with this name; also a list or a pattern
      schema: { type: string }
    role:
      name: role
      in: query
      description: Only members with this role; also a list or a pattern
      schema: { type: string }
    capability:
      name: capability
      in: query
      description: Only members with this capability; also a list or a pattern
      schema: { type: string }
    service:
      name: service
      in: query
      description: Only members with this service; also a list or a pattern
      schema: { type: string }
    filter:
      name: filter
      in: query
      description: A label filter
      schema: { type: string }
    passing:
      name: passing
      in: query
      description: Only healthy services
      schema: { type: boolean }
    stable:
      name: stable
      in: query
      description: Only members that are not impaired
      schema: { type: boolean }
    impaired:
      name: impaired
      in: query
      description: Only members that are impaired
      schema: { type: boolean }
    idPrefix:
      name: id
      in: query
      description: Only members whose id begins with these hexadecimal digits
      schema: { type: string }
    prefer:
      name: Prefer
      in: header
      description: >-
        With `return=minimal`, /health omits its members and candidates, and /services the instances that are usable
        and have no warning.
      schema: { type: string }
    departed:
      name: departed
      in: query
      description: Include members that died or left
      schema: { type: boolean }
    state:
      name: state
      in: query
      description: A list of member states
      schema: { type: string }
    nearest:
      name: nearest
      in: query
      description: Only this many members, lowest RTT first
      schema: { type: integer, format: int64 }
    explain:
      name: explain
      in: query
      description: Explain the state of the member with this id
      schema: { type: string }
    member:
      name: member
      in: query
      description: Only this member's entries
      schema: { type: string }
    prefix:
      name: prefix
      in: query
      description: Only keys or topics with this prefix
      schema: { type: string }
    after:
      name: after
      in: query
      description: Only keys that sort after this one
      schema: { type: string }
    limit:
      name: limit
      in: query
      description: The maximum number of keys; all by default
      schema: { type: integer, format: int64, minimum: 1, maximum: 1000000000 }
    keys_only:
      name: keys_only
      in: query
      description: Omit the values
      schema: { type: boolean }
    watch:
      name: watch
      in: query
      description: Stream changes instead of listing
      schema: { type: boolean }
    snapshot:
      name: snapshot
      in: query
      description: Start a watch with the current state and a marker
      schema: { type: boolean }
    ttl:
      name: ttl
      in: query
      description: Seconds until expiry
      schema: { type: integer, format: int64, minimum: 1, maximum: 1000000000 }
    ephemeral:
      name: ephemeral
      in: query
      description: Remove the key when this node stops or fails
      schema: { type: boolean }
    confirm:
      name: confirm
      in: query
      description: Wait for this many other replicas of a replicated map
      schema: { type: integer, format: int64, minimum: 0, maximum: 1000 }
    cursor:
      name: cursor
      in: query
      description: The Peerkit-Cursor header of the previous page
      schema: { type: string }
    timeout:
      name: timeout
      in: query
      description: Seconds to wait for each member
      schema: { type: integer, format: int64, minimum: 1, maximum: 60 }
    check:
      name: check
      in: query
      description: A health check, or none
      schema: { type: string }
    keep:
      name: keep
      in: query
      description: False makes the change temporary, and true fails unless the node can save it. By default it is saved if possible.
      schema: { type: boolean }
    newTtl:
      name: ttl
      in: query
      required: true
      description: Seconds until expiry, or 0 for never
      schema: { type: integer, format: int64, minimum: 0, maximum: 1000000000 }
  schemas:
    Base64:
      description: Data that is not valid UTF-8
      type: string
      contentEncoding: base64
    NodeId:
      type: string
      pattern: "^[0-9a-f]{64}$"
    MemberState:
      enum: [alive, suspect, dead, left]
    ServiceHealth:
      enum: [unknown, passing, warning, critical]
    Error:
      type: object
      required: [error]
      properties:
        error: { type: string }
        code: { enum: [no_such_key, no_such_map] }
    Done:
      type: object
      required: [status]
      properties:
        status: { type: string }
        error: { type: string }
    ServicesChanged:
      type: object
      required: [status, services]
      properties:
        status: { type: string }
        services: { type: array, items: { type: string } }
        kept: { type: boolean }
    Reloaded:
      type: object
      required: [applied, need_restart, undone, warnings]
      properties:
        status: { type: string }
        applied: { type: array, items: { type: string } }
        need_restart: { type: array, items: { type: string } }
        undone: { type: array, items: { type: string } }
        warnings: { type: array, items: { type: string } }
    Member:
      type: object
      required: [name, id, state, self, in_state_s, incarnation, endpoint, path, addresses, api_port, version, roles, capabilities, labels, services]
      properties:
        name: { type: string }
        id: { $ref: "#/components/schemas/NodeId" }
        state: { $ref: "#/components/schemas/MemberState" }
        self: { type: boolean }
        in_state_s: { type: integer, format: int64 }
        at_least:
          description: The member already had this state when the node learnt of it, so `in_state_s` is a lower bound.
          type: boolean
        incarnation: { type: integer, format: int64 }
        endpoint: { type: string }
        revoked: { type: boolean }
        replaced_by:
          description: The id of a later member with the name and address of this suspected or dead one.
          type: string
        impairment:
          description: Why a live member is unreliable; absent if it is stable.
          enum: [stalling, lossy, flapping]
        round_trip_us: { type: integer, format: int64 }
        heard_since_ms: { type: integer, format: int64 }
        path: { enum: [direct, relayed, none, untried] }
        relay: { type: string }
        hidden: { type: boolean }
        addresses: { type: array, items: { type: string } }
        api_port: { type: integer, format: int64 }
        version: { type: string }
        roles: { type: array, items: { type: string } }
        capabilities: { type: array, items: { type: string } }
        labels: { type: object, additionalProperties: { type: string } }
        services: { type: array, items: { $ref: "#/components/schemas/AnnouncedService" } }
    AnnouncedService:
      type: object
      required: [name, port, info, health, version]
      properties:
        name: { type: string }
        port: { type: integer, format: int64 }
        info: { type: string }
        health: { $ref: "#/components/schemas/ServiceHealth" }
        version: { type: integer, format: int64 }
    Members:
      type: object
      required: [members]
      properties:
        members: { type: array, items: { $ref: "#/components/schemas/Member" } }
        not_shown: { type: object, additionalProperties: { type: integer, format: int64 } }
    Explanation:
      type: object
      required: [id, name, state, in_state_ms, incarnation, accusers, path, ways, changes, text]
      properties:
        id: { $ref: "#/components/schemas/NodeId" }
        name: { type: string }
        state: { $ref: "#/components/schemas/MemberState" }
        in_state_ms: { type: integer, format: int64 }
        incarnation: { type: integer, format: int64 }
        accusers: { type: array, items: { $ref: "#/components/schemas/Accuser" } }
        left_to_refute_ms: { type: integer, format: int64 }
        last_heard_ms: { type: integer, format: int64 }
        round_trip_us: { type: integer, format: int64 }
        path: { enum: [direct, relayed, none, untried] }
        relay: { type: string }
        hidden: { type: boolean }
        ways: { type: array, items: { $ref: "#/components/schemas/Address" } }
        changes: { type: array, items: { $ref: "#/components/schemas/StateChange" } }
        text: { type: string }
    Accuser:
      type: object
      required: [id, name]
      properties:
        id: { type: string }
        name: { type: string }
    Address:
      type: object
      required: [endpoint, proven]
      properties:
        endpoint: { type: string }
        proven: { type: boolean }
    StateChange:
      type: object
      required: [ago_ms, what, why, by]
      properties:
        ago_ms: { type: integer, format: int64 }
        what: { type: string }
        why: { type: string }
        by: { type: string }
    MembersOrExplanation:
      oneOf:
        - { $ref: "#/components/schemas/Members" }
        - { $ref: "#/components/schemas/Explanation" }
    Services:
      type: object
      required: [services]
      properties:
        services: { type: array, items: { $ref: "#/components/schemas/Service" } }
    Service:
      type: object
      required: [name, member, id, state, address, port, health, since_s, usable, info]
      properties:
        name: { type: string }
        member: { type: string }
        id: { $ref: "#/components/schemas/NodeId" }
        state: { $ref: "#/components/schemas/MemberState" }
        address: { type: string }
        port: { type: integer, format: int64 }
        health: { $ref: "#/components/schemas/ServiceHealth" }
        reason: { type: string }
        since_s: { type: integer, format: int64 }
        at_least:
          description: The node did not see the health change, so `since_s` is a lower bound.
          type: boolean
        usable: { type: boolean }
        info: { type: string }
    Changes:
      type: object
      required: [complete, removed, members, services, cursor]
      properties:
        complete:
          description: All members are listed, so forget any others.
          type: boolean
        removed: { type: array, items: { $ref: "#/components/schemas/NodeId" } }
        members: { type: array, items: { $ref: "#/components/schemas/Member" } }
        services:
          description: All services of the listed members that have not left.
          type: array
          items: { $ref: "#/components/schemas/Service" }
        candidates:
          description: All candidates; absent if none has changed.
          type: array
          items: { $ref: "#/components/schemas/Candidate" }
        cursor: { type: string }
    Entries:
      type: object
      required: [entries]
      properties:
        entries: { type: array, items: { $ref: "#/components/schemas/Entry" } }
    Entry:
      type: object
      required: [member, key, value, version]
      properties:
        member: { $ref: "#/components/schemas/NodeId" }
        key: { type: string }
        value: { type: string }
        value_base64: { $ref: "#/components/schemas/Base64" }
        version: { type: integer, format: int64 }
    Health:
      type: object
      description: /live has only the status, as does /health without the node's token or on the metrics port.
      required: [status]
      properties:
        status: { enum: [ok, leaving] }
        id: { $ref: "#/components/schemas/NodeId" }
        name: { type: string }
        incarnation: { type: integer, format: int64 }
        network: { type: string }
        open: { type: boolean }
        uptime_s: { type: integer, format: int64 }
        counts: { type: object, additionalProperties: { type: integer, format: int64 } }
        impaired:
          description: The number of live members that are impaired.
          type: integer
          format: int64
        refused: { type: integer, format: int64 }
        load_factor:
          description: The factor by which this node is stretching its membership timers; 1 unless it is overloaded.
          type: integer
          format: int64
          minimum: 1
        memory: { $ref: "#/components/schemas/PeerStore" }
        members: { type: array, items: { $ref: "#/components/schemas/Member" } }
        candidates: { type: array, items: { $ref: "#/components/schemas/Candidate" } }
        maps: { type: array, items: { $ref: "#/components/schemas/MapHealth" } }
        safe_to_stop: { type: boolean }
        troubles: { type: array, items: { type: string } }
        alone:
          description: >-
            Present only while no other member is alive. Says what each discovery source returned and what became of
            the candidates that `troubles` does not cover. Empty if the node has no source and waits to be contacted.
          type: array
          items: { type: string }
    PeerStore:
      type: object
      required: [store, recalled, left_out, saves]
      properties:
        store: { type: string }
        recalled: { type: integer, format: int64 }
        left_out: { type: integer, format: int64 }
        saves: { type: integer, format: int64 }
        trouble: { type: string }
    Candidate:
      type: object
      required: [name, sources, addresses, last]
      properties:
        name: { type: string }
        sources: { type: string }
        id: { $ref: "#/components/schemas/NodeId" }
        addresses: { type: array, items: { type: string } }
        last: { type: string }
        why: { type: string }
    MapHealth:
      type: object
      required: [name, kind, keys, bytes, max_bytes, holders, nodes, lag, ready]
      properties:
        name: { type: string }
        kind: { enum: [replicated, partitioned] }
        keys: { type: integer, format: int64 }
        bytes: { type: integer, format: int64 }
        max_bytes: { type: integer, format: int64 }
        holders: { type: integer, format: int64 }
        nodes: { type: array, items: { $ref: "#/components/schemas/NodeId" } }
        absent:
          description: The dead replicas of a replicated map, or `replication.absent` of a partitioned one.
          type: array
          items: { $ref: "#/components/schemas/NodeId" }
        lag: { type: integer, format: int64 }
        ready: { type: boolean }
        trouble: { type: string }
        problems: { type: array, items: { type: string } }
        evictions: { type: integer, format: int64 }
        draining: { type: boolean }
        stop_risk: { type: string }
        replication: { $ref: "#/components/schemas/Replication" }
    Replication:
      type: object
      required: [replicas, successors, synced, draining, incoming, outgoing, sole_copies, unavailable, under_replicated, lost, absent]
      properties:
        replicas: { type: integer, format: int64 }
        successors: { type: integer, format: int64 }
        synced: { type: boolean }
        draining: { type: boolean }
        incoming: { type: integer, format: int64 }
        outgoing: { type: integer, format: int64 }
        sole_copies: { type: integer, format: int64 }
        unavailable: { type: integer, format: int64 }
        under_replicated: { type: integer, format: int64 }
        lost: { type: integer, format: int64 }
        absent: { type: array, items: { $ref: "#/components/schemas/NodeId" } }
    Readiness:
      type: object
      description: A client without the node's token gets no reasons.
      required: [ready]
      properties:
        ready: { type: boolean }
        reasons: { type: array, items: { type: string } }
        syncing: { type: boolean }
    ProbeOrder:
      type: object
      required: [order]
      properties:
        order: { type: array, items: { $ref: "#/components/schemas/NodeId" } }
    KeyIds:
      type: object
      required: [keys]
      properties:
        keys: { type: array, items: { type: string } }
    History:
      type: object
      required: [every_s, samples]
      properties:
        every_s: { type: integer, format: int64 }
        samples: { type: array, items: { $ref: "#/components/schemas/Sample" } }
    Sample:
      type: object
      required: [time_ms, alive, suspect, dead, left, bytes_sent, bytes_received, probes, probes_failed, round_trips, round_trips_us]
      properties:
        time_ms: { type: integer, format: int64 }
        alive: { type: integer, format: int64 }
        suspect: { type: integer, format: int64 }
        dead: { type: integer, format: int64 }
        left: { type: integer, format: int64 }
        replaced: { type: integer, format: int64 }
        bytes_sent: { type: integer, format: int64 }
        bytes_received: { type: integer, format: int64 }
        probes: { type: integer, format: int64 }
        probes_failed: { type: integer, format: int64 }
        round_trips: { type: integer, format: int64 }
        round_trips_us: { type: integer, format: int64 }
    ScrapeTargets:
      type: array
      items: { $ref: "#/components/schemas/ScrapeTarget" }
    ScrapeTarget:
      type: object
      required: [targets, labels]
      properties:
        targets: { type: array, items: { type: string } }
        labels: { type: object, additionalProperties: { type: string } }
    TopicStats:
      type: object
      required: [published, received, lost, queued_bytes, prefixes]
      properties:
        published: { type: integer, format: int64 }
        received: { type: integer, format: int64 }
        lost: { type: integer, format: int64 }
        queued_bytes: { type: integer, format: int64 }
        prefixes: { type: array, items: { $ref: "#/components/schemas/PrefixStats" } }
    PrefixStats:
      type: object
      required: [prefix, subscribers, published, received, lost, queued_bytes]
      properties:
        prefix: { type: string }
        subscribers: { type: integer, format: int64 }
        published: { type: integer, format: int64 }
        received: { type: integer, format: int64 }
        lost: { type: integer, format: int64 }
        queued_bytes: { type: integer, format: int64 }
    Listing:
      type: object
      required: [values]
      properties:
        values: { type: array, items: { $ref: "#/components/schemas/KeyValue" } }
        more: { type: boolean, description: Present if the limit left out further keys }
    KeyValue:
      type: object
      properties:
        key: { type: string }
        key_base64: { $ref: "#/components/schemas/Base64" }
        value: { type: string }
        value_base64: { $ref: "#/components/schemas/Base64" }
      # Generators mistake a top-level oneOf for a union, and then drop fields.
      if: { required: [key] }
      then: { not: { required: [key_base64] } }
      else: { required: [key_base64] }
    Ttl:
      description: Seconds left, or 0 without a TTL
      type: object
      required: [ttl]
      properties:
        ttl: { type: integer, format: int64 }
    Count:
      type: object
      required: [count]
      properties:
        count: { type: integer, format: int64 }
    WatchLine:
      description: A change to one key, or the marker `synced` that ends the snapshot
      type: object
      properties:
        key: { type: string }
        key_base64: { $ref: "#/components/schemas/Base64" }
        value: { type: string }
        value_base64: { $ref: "#/components/schemas/Base64" }
        count: { type: integer, format: int64 }
        erased: { type: boolean }
        synced: { type: boolean }
      if: { required: [synced] }
      then: { maxProperties: 1 }
      else: { oneOf: [{ required: [key] }, { required: [key_base64] }] }
    Message:
      type: object
      required: [from, topic]
      properties:
        from: { $ref: "#/components/schemas/NodeId" }
        topic: { type: string }
        payload: { type: string }
        payload_base64: { $ref: "#/components/schemas/Base64" }
    Gap:
      type: object
      required: [from, lost]
      properties:
        from: { $ref: "#/components/schemas/NodeId" }
        lost: { type: integer, format: int64 }
    QueryResponse:
      type: object
      required: [name, id, reached]
      properties:
        name: { type: string }
        id: { $ref: "#/components/schemas/NodeId" }
        reached: { type: boolean }
        relay: { type: string }
        answer: { type: string }
        answer_base64: { $ref: "#/components/schemas/Base64" }
        error: { type: string }
    QueryTotal:
      type: object
      required: [asked, answered]
      properties:
        asked: { type: integer, format: int64 }
        answered: { type: integer, format: int64 }
    TopicLine:
      oneOf:
        - { $ref: "#/components/schemas/Message" }
        - { $ref: "#/components/schemas/Gap" }
    QueryLine:
      oneOf:
        - { $ref: "#/components/schemas/QueryResponse" }
        - { $ref: "#/components/schemas/QueryTotal" }
