# Edit this file together with the API. To compare the two, run:
#   go test -run OpenAPI ./cmd/flowhound ./cmd/flowhound/app
# `make generate` writes the lists that are marked as generated, and a first description of a new kind.
openapi: 3.0.3
info:
  title: FlowHound API
  version: 0.8.0
  description: |
    FlowHound analyses NetFlow, IPFIX and sFlow to find an ISP's infected customers.
    This document describes the HTTP API of one node. `docs/manual/api.md` has examples.

    ## Authentication

    By default the API listens on loopback and needs no login. `flowhound login add` enables HTTP
    basic authentication. `http.web_config` enables TLS, client certificates, or passwords of its own.
    The console exchanges a password for a session cookie at `POST /api/v1/login`.

    After 10 wrong passwords from an address, each further one delays that address by up to a second.
    A request that has waited for 20 seconds gets status 429. A client that returns the cookie
    `flowhound_device` with its password does not wait.

    `http.roles` assigns each login the role `read`, `triage` or `admin`. Each role includes the
    previous one. If `http.roles` is empty, every login has the role `admin`. `x-role` gives the
    minimum role for each operation. An operation with `x-role: none` accepts any valid login.
    One with `x-right: reveal` also needs that right, which no role includes. It comes from
    `flowhound login add --reveal` or `http.roles.reveal`. `x-role: public` needs no login.

    The role `portal` may only record a cleanup. The role `support` may use `/api/v1/login` and
    `/api/v1/lookup`. For a customer that its search has found in the last 2 hours, it may also get
    the host and `/api/v1/tickets?host=`, reveal the pseudonym, and record or undo a cleanup.
    A role from `flowhound login add --role` overrides `http.roles`.

    ## Conventions

    - POST requests, and DELETE requests with a body, need the header `Content-Type: application/json`.
    - Times use RFC 3339. `proto` is an IP protocol number, such as 6 for TCP.
    - Optional response fields are omitted when they are empty, 0 or false, unless stated otherwise.
    - Later releases can add fields and enumerated values. Ignore those that you do not know.
    - Fields with sentences, such as `text`, `says` and `error`, can change their wording. Do not parse them.

    ## Terms

    - **Customer**: an address or prefix in `collector.customers`.
    - **Pseudonym**: the encrypted IP address of a host, such as `p1.1.abcdefghijklmnopqrstuvwxya`.
    - **Finding**: one piece of evidence about one host. A weak finding is a **hint**.
    - **Case**: hosts that are grouped for one alert and one verdict.
    - **Dismissal**: a person's decision that one kind of finding does not count against one host.
    - **Feed match**: a host in a threat feed or in `/api/v1/seeds`.
    - **Contact**: the flows between two hosts, summed. A **link** is a pair of hosts with a contact in the window.
    - **Window**: the traffic that is analysed, by default the last 24 hours.
    - **Slice**: 5 minutes of traffic, by default. Slices have ascending numbers.
    - **Epoch**: the analysis of the whole window at the end of each slice.
    - **Contact log**: the durable queue between collectors and detectors.
    - **Ring**: the detectors that share the host graph. Each detector holds some **shards** of the graph.
servers:
  - url: http://127.0.0.1:8470
    description: The default value of `http.listen`.
security: [{}, {password: []}]
tags:
  - name: Customers
    description: Infected customers and single hosts.
  - name: Cases
    description: Groups of hosts and their verdicts.
  - name: Tickets
    description: What `flowhound report` has done about the infected customers.
  - name: Listed hosts
    description: Hosts from threat feeds, and hosts that you add through the API.
  - name: Graph
    description: Results of the latest epoch for the whole host graph.
  - name: Nodes
    description: The state of collectors, detectors and exporters.
  - name: Key holder
    description: Routes for the commands that need the pseudonymisation key.
  - name: Monitoring
    description: Health checks, metrics and profiles.

paths:
  /api/v1/overview:
    get:
      operationId: getOverview
      tags: [Customers]
      summary: Count infected customers
      x-role: read
      responses:
        "200":
          description: The counts, their trend and a breakdown by kind of finding.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Overview"}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503": {$ref: "#/components/responses/NoEpoch"}

  /api/v1/infected:
    get:
      operationId: listInfected
      tags: [Customers]
      summary: List infected customers
      description: Returns one page of the infected list, the watch list or the quiet list. A host must match all filters that you set.
      x-role: read
      parameters:
        - name: watch
          in: query
          description: Return the watch list. Cannot be combined with a `state` other than `watch`.
          schema: {type: boolean, default: false}
        - name: state
          in: query
          description: Return only hosts in this state. `quiet` selects the quiet list, and `watch` selects the watch list.
          schema: {$ref: "#/components/schemas/CustomerState"}
        - name: kind
          in: query
          description: Return only hosts with a finding of this kind.
          schema: {$ref: "#/components/schemas/FindingKind"}
        - name: new
          in: query
          description: Return only hosts that joined the infected list in the last 24 hours.
          schema: {type: boolean, default: false}
        - name: ended
          in: query
          description: Add `ended` and `harmless_cases`, of the same epoch as the list. No filter applies to them.
          schema: {type: boolean, default: false}
        - name: case
          in: query
          description: Return only hosts with a finding in this case.
          schema: {type: integer, minimum: 1, maximum: 2147483647}
        - name: search
          in: query
          description: Words separated by spaces, at most 200 bytes. Each word must match the start of a word in the host's findings, or at least the first 4 characters of its pseudonym. A number must match in full. The search is not case-sensitive.
          schema: {type: string, maxLength: 200}
        - name: sort
          in: query
          description: The sort field. The highest or newest value comes first, and a leading minus reverses the order. The default is `score`, or `last_seen` on the quiet list.
          schema: {type: string, enum: [score, -score, first_seen, -first_seen, last_seen, -last_seen]}
        - name: top
          in: query
          description: The page size.
          schema: {type: integer, minimum: 0, maximum: 1000000, default: 100}
        - name: offset
          in: query
          description: The number of hosts to skip.
          schema: {type: integer, minimum: 0, maximum: 2147483647, default: 0}
      responses:
        "200":
          description: One page of the list.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Infected"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503": {$ref: "#/components/responses/NoEpoch"}

  /api/v1/hosts/{pseudonym}:
    get:
      operationId: getHost
      tags: [Customers]
      summary: Show one host
      description: Returns the findings, ranks and peers of any host in the window, whether or not it is a customer. A host that has left the window is still returned while a case or a list contains it, or while it is dismissed or exempt. Its ranks are then 0 and it has no peers.
      x-role: read
      parameters:
        - name: pseudonym
          in: path
          required: true
          description: The pseudonym of the host.
          schema: {type: string, pattern: "^p1\\.[0-9]+\\.[a-z2-7]{26}$"}
        - name: peers
          in: query
          description: The maximum number of peers to return.
          schema: {type: integer, minimum: 0, maximum: 10000, default: 20}
      responses:
        "200":
          description: The host.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Host"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404":
          description: The host is not in the window, in a case or on a list.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503":
          description: The first epoch has not finished, this node runs no detector, or a detector that may hold the host is unreachable.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}

  /api/v1/dismissals:
    get:
      operationId: listDismissals
      tags: [Customers]
      summary: List the dismissals in force
      x-role: read
      responses:
        "200":
          description: All dismissals, newest first.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Dismissals"}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503": {$ref: "#/components/responses/NoEpoch"}
    post:
      operationId: dismiss
      tags: [Customers]
      summary: Dismiss one kind of finding for one host
      description: The findings stop counting at once. The request replaces an earlier dismissal of the same host and kind. Requires the role `triage`.
      x-role: triage
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/DismissalRequest"}
            example: {pseudonym: p1.1.abcdefghijklmnopqrstuvwxya, kind: spam, reason: "mail relay, ticket 4711", days: 90}
      responses:
        "200":
          description: The host's dismissals after the change.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Dismissals"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404":
          description: The host has no finding of this kind, and was in no such case in the last week. The error names the kinds that it has.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}
        "409":
          description: 10,000 dismissals are in force, or another node changed a dismissal at the same time.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/NotJSON"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "500": {$ref: "#/components/responses/LogFailed"}
        "503": {$ref: "#/components/responses/NoEpoch"}

  /api/v1/cleanups:
    post:
      operationId: recordCleanup
      tags: [Customers]
      summary: Record that a customer has cleaned up
      description: Earlier evidence stops counting at once, and the next poll of `flowhound report` ends the ticket. A `pseudonym` requires the role `triage`. A `customer` also requires the right `reveal`, or else a login in `http.roles.portal`, and a node with a collector and a detector.
      x-role: triage
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/CleanupRequest"}
            example: {pseudonym: p1.1.abcdefghijklmnopqrstuvwxya}
      responses:
        "200":
          description: The cleanup. For a `customer`, it has only the time.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Cleanup"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404":
          description: There is no such `customer`.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}
        "409":
          description: Several customers fit the address, the limit of cleanups is reached, or another node recorded one at the same time.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}
        "415": {$ref: "#/components/responses/NotJSON"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "500": {$ref: "#/components/responses/LogFailed"}
        "503": {$ref: "#/components/responses/NoEpoch"}

  /api/v1/cleanups/{pseudonym}:
    delete:
      operationId: undoCleanup
      tags: [Customers]
      summary: Undo a customer's latest cleanup
      description: The evidence counts again at once, back to the customer's previous cleanup. A second request undoes that one too. Requires the role `triage`.
      x-role: triage
      parameters:
        - name: pseudonym
          in: path
          required: true
          description: The pseudonym of the customer.
          schema: {type: string, pattern: "^p1\\.[0-9]+\\.[a-z2-7]{26}$"}
      responses:
        "200":
          description: The cleanup that was undone.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Cleanup"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404":
          description: The customer has no cleanup.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}
        "409": {$ref: "#/components/responses/Conflict"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "500": {$ref: "#/components/responses/LogFailed"}
        "503": {$ref: "#/components/responses/NoEpoch"}

  /api/v1/garden:
    put:
      operationId: setGarden
      tags: [Customers]
      summary: Say who is in the walled garden
      description: Keeps the detector from taking the garden's effects for a botnet's behaviour. It walls and releases nobody. `flowhound report` sends it after each poll if it has a garden. Requires the role `triage`.
      x-role: triage
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Garden"}
            example: {walled: [p1.1.abcdefghijklmnopqrstuvwxya]}
      responses:
        "200":
          description: The detector has the list.
          content:
            application/json:
              schema:
                type: object
                required: [changed]
                properties:
                  changed:
                    description: How many customers have entered or left the garden since the last request.
                    type: integer
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/NotJSON"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "500": {$ref: "#/components/responses/LogFailed"}
        "503": {$ref: "#/components/responses/NoEpoch"}

  /api/v1/dismissals/{pseudonym}/{kind}:
    delete:
      operationId: undoDismissal
      tags: [Customers]
      summary: Undo a dismissal
      description: The findings count again at once. Requires the role `triage`.
      x-role: triage
      parameters:
        - name: pseudonym
          in: path
          required: true
          description: The pseudonym of the host.
          schema: {type: string, pattern: "^p1\\.[0-9]+\\.[a-z2-7]{26}$"}
        - name: kind
          in: path
          required: true
          description: The kind of the dismissal.
          schema: {$ref: "#/components/schemas/FindingKind"}
      responses:
        "200":
          description: The host's remaining dismissals.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Dismissals"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404":
          description: The host has no dismissal of this kind.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}
        "409": {$ref: "#/components/responses/Conflict"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "500": {$ref: "#/components/responses/LogFailed"}
        "503": {$ref: "#/components/responses/NoEpoch"}

  /api/v1/withdrawn:
    get:
      operationId: listWithdrawn
      tags: [Customers]
      summary: List the evidence that does not count
      description: Tells a host that was cleared from one whose traffic has stopped. `flowhound report` uses it to retract notices.
      x-role: read
      responses:
        "200":
          description: The withdrawn evidence, by pseudonym.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Withdrawals"}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503": {$ref: "#/components/responses/NoEpoch"}

  /api/v1/cases:
    get:
      operationId: listCases
      tags: [Cases]
      summary: List cases
      x-role: read
      parameters:
        - name: top
          in: query
          description: The maximum number of entries in `cases`.
          schema: {type: integer, minimum: 0, maximum: 1000000, default: 100}
      responses:
        "200":
          description: The cases.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Cases"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503": {$ref: "#/components/responses/NoEpoch"}

  /api/v1/cases/{number}:
    get:
      operationId: getCase
      tags: [Cases]
      summary: Show one case
      x-role: read
      parameters:
        - {$ref: "#/components/parameters/CaseNumber"}
        - name: top
          in: query
          description: The maximum number of entries in `members`, and also in `former`.
          schema: {type: integer, minimum: 0, maximum: 1000000, default: 100}
        - name: offset
          in: query
          description: The number of entries to skip in `members`.
          schema: {type: integer, minimum: 0, maximum: 1000000, default: 0}
        - name: clients
          in: query
          description: Adds `clients` to a case of the kind `shared-servers`.
          schema: {type: boolean, default: false}
      responses:
        "200":
          description: The case with its members and history.
          content:
            application/json: {schema: {$ref: "#/components/schemas/CaseDetails"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404":
          description: The case does not exist.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503": {$ref: "#/components/responses/NoEpoch"}

  /api/v1/cases/{number}/links:
    get:
      operationId: getCaseLinks
      tags: [Cases]
      summary: Get the graph of a case
      description: Returns up to 400 members and the links between them, for drawing.
      x-role: read
      parameters:
        - {$ref: "#/components/parameters/CaseNumber"}
      responses:
        "200":
          description: The members and their links.
          content:
            application/json: {schema: {$ref: "#/components/schemas/CaseLinks"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404":
          description: The case does not exist.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503": {$ref: "#/components/responses/NoEpoch"}

  /api/v1/cases/{number}/verdict:
    post:
      operationId: setVerdict
      tags: [Cases]
      summary: Set a verdict
      description: Sets or withdraws the verdict on a case. The change applies to the infected list at once. On a case of the kind `shared-servers`, `botnet` confirms the servers, whose clients get the finding `c2` in the next epoch. Requires the role `triage`.
      x-role: triage
      parameters:
        - {$ref: "#/components/parameters/CaseNumber"}
        - name: top
          in: query
          description: The maximum number of entries in `members`, and also in `former`.
          schema: {type: integer, minimum: 0, maximum: 1000000, default: 100}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/VerdictRequest"}
            example: {is: botnet, reason: malware, family: mirai, note: ticket 4711}
      responses:
        "200":
          description: The updated case.
          content:
            application/json: {schema: {$ref: "#/components/schemas/CaseDetails"}}
        "400":
          description: The request is invalid, or the case does not exist, is gone or was merged into another case. A case with confirmed servers always takes a verdict. The case `other targets` of the kinds `c2` and `popular-server` takes neither `botnet` nor `harmless`.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409":
          description: The case has a newer verdict than `after`, or another verdict was set at the same time.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/NotJSON"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "500": {$ref: "#/components/responses/LogFailed"}
        "503": {$ref: "#/components/responses/NoEpoch"}

  /api/v1/tickets:
    get:
      operationId: listTickets
      tags: [Tickets]
      summary: List tickets
      description: Returns the state of `flowhound report` and one page of its tickets. Only the node that runs the service has them. A ticket must match all filters that you set.
      x-role: read
      parameters:
        - name: state
          in: query
          description: Return only tickets in one of these states.
          schema: {type: array, items: {$ref: "#/components/schemas/TicketState"}}
        - name: index
          in: query
          description: Adds `index` to the response.
          schema: {type: boolean, default: false}
        - name: stage
          in: query
          description: Return only the tickets of customers in this stage.
          schema: {$ref: "#/components/schemas/TicketStage"}
        - name: pseudonym
          in: query
          description: Return only the tickets of these hosts, and those with an evidence flow from one of these addresses.
          schema: {type: array, items: {type: string}}
        - name: host
          in: query
          description: Like `pseudonym`, and the response also has the field `host`.
          schema: {type: string}
        - name: case
          in: query
          description: Return only tickets with a finding in this case.
          schema: {type: integer, minimum: 1, maximum: 2147483647}
        - name: top
          in: query
          description: The page size.
          schema: {type: integer, minimum: 0, maximum: 10000, default: 100}
        - name: offset
          in: query
          description: The number of tickets to skip.
          schema: {type: integer, minimum: 0, maximum: 2147483647, default: 0}
      responses:
        "200":
          description: One page of tickets.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Tickets"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "500":
          description: The state of the service cannot be read.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}
        "503": {$ref: "#/components/responses/NoEpoch"}

  /api/v1/tickets/send:
    post:
      operationId: sendNotices
      tags: [Tickets]
      summary: Send several notices that wait for review
      description: Works like `sendNotice` for each ticket, in one write. A ticket that does not wait has an error in its result, and does not stop the others.
      x-role: triage
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SendAllRequest"}
            example: {tickets: [{pseudonym: p1.1.abcdefghijklmnopqrstuvwxya, kinds: [scan]}]}
      responses:
        "200":
          description: The result for each ticket.
          content:
            application/json: {schema: {$ref: "#/components/schemas/SendResults"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "415": {$ref: "#/components/responses/NotJSON"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "500":
          description: The state or the audit file cannot be written. Nothing was released.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}
        "503":
          description: The service is busy with a poll. Nothing was released.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}

  /api/v1/tickets/{pseudonym}/send:
    post:
      operationId: sendNotice
      tags: [Tickets]
      summary: Send a notice that waits for review
      description: Releases findings from the review queue, and records the login in the audit file. The service sends the notice at its next poll, if the findings are still on the infected list. The notice does not count towards the hourly limit.
      x-role: triage
      parameters:
        - name: pseudonym
          in: path
          required: true
          description: The `pseudonym` of the ticket.
          schema: {type: string, pattern: "^p1\\.[0-9]+\\.[a-z2-7]{26}$"}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SendRequest"}
            example: {kinds: [scan]}
      responses:
        "200":
          description: The updated ticket, without `undelivered`.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Ticket"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409":
          description: The customer has no finding of these kinds in the review queue.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}
        "415": {$ref: "#/components/responses/NotJSON"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "500":
          description: The state or the audit file cannot be written. Nothing was released.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}
        "503":
          description: The service is busy with a poll. Nothing was released.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}

  /api/v1/feeds:
    get:
      operationId: listFeeds
      tags: [Listed hosts]
      summary: Show the state of each threat feed
      x-role: read
      responses:
        "200":
          description: The feeds of all collectors.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Feeds"}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503": {$ref: "#/components/responses/NoDetector"}

  /api/v1/scoreboard:
    get:
      operationId: getScoreboard
      tags: [Listed hosts]
      summary: Compare the findings with outside reports
      x-role: read
      responses:
        "200":
          description: The infected customers of the last 7 and 30 days, by family and by who knew of them.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Scoreboard"}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503": {$ref: "#/components/responses/NoDetector"}

  /api/v1/seeds:
    get:
      operationId: listSeeds
      tags: [Listed hosts]
      summary: List the hosts from threat feeds and the API
      x-role: read
      responses:
        "200":
          description: All hosts in feeds.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Seeds"}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503": {$ref: "#/components/responses/NoDetector"}
    post:
      operationId: addSeeds
      tags: [Listed hosts]
      summary: Upload hosts, as if a feed had them
      description: Adds hosts under the source `api`. Hosts that were already added are skipped. Requires the role `admin`.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SeedsRequest"}
            example: {hosts: [p1.1.abcdefghijklmnopqrstuvwxya]}
      responses:
        "200":
          description: All hosts in feeds after the change.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Seeds"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413":
          description: The request body is larger than 4 MiB, or the source `api` would exceed 65,536 hosts.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}
        "415": {$ref: "#/components/responses/NotJSON"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "500": {$ref: "#/components/responses/LogFailed"}
        "503": {$ref: "#/components/responses/NoDetector"}
    delete:
      operationId: removeSeeds
      tags: [Listed hosts]
      summary: Remove uploaded hosts
      description: Removes hosts that were added through the API. Requires the role `admin`.
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SeedsRequest"}
            example: {hosts: [p1.1.abcdefghijklmnopqrstuvwxya]}
      responses:
        "200":
          description: All hosts in feeds after the change.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Seeds"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404":
          description: One of the hosts was not added through the API. No host is removed.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/NotJSON"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "500": {$ref: "#/components/responses/LogFailed"}
        "503": {$ref: "#/components/responses/NoDetector"}

  /api/v1/suspects:
    get:
      operationId: listSuspects
      tags: [Graph]
      summary: List suspects and their groups
      description: Returns the groups of the latest epoch, their members and the feed matches. To find customers to notify, use `/api/v1/infected`.
      x-role: read
      parameters:
        - name: top
          in: query
          description: The maximum number of entries in `suspects`, and also in `clusters`.
          schema: {type: integer, minimum: 0, maximum: 1000000, default: 100}
      responses:
        "200":
          description: The suspects and groups.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Suspects"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503": {$ref: "#/components/responses/NoEpoch"}

  /api/v1/scores:
    get:
      operationId: downloadScores
      tags: [Graph]
      summary: Download the scores of all hosts
      x-role: read
      responses:
        "200":
          description: JSON Lines, one line per host. The schema describes a single line.
          headers:
            Flowhound-Slice:
              description: The slice number of the epoch.
              required: true
              schema: {type: integer}
          content:
            application/jsonl:
              schema:
                oneOf:
                  - {$ref: "#/components/schemas/ScoreLine"}
                  - {$ref: "#/components/schemas/Missing"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503": {$ref: "#/components/responses/Busy"}

  /api/v1/links:
    get:
      operationId: downloadLinks
      tags: [Graph]
      summary: Download all links
      x-role: read
      responses:
        "200":
          description: JSON Lines, one line per directed link. The schema describes a single line.
          headers:
            Flowhound-Slice:
              description: The slice number of the epoch.
              required: true
              schema: {type: integer}
          content:
            application/jsonl:
              schema:
                oneOf:
                  - {$ref: "#/components/schemas/LinkLine"}
                  - {$ref: "#/components/schemas/Missing"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503": {$ref: "#/components/responses/Busy"}

  /api/v1/epochs:
    get:
      operationId: listEpochs
      tags: [Graph]
      summary: List recent epochs
      x-role: read
      responses:
        "200":
          description: The recent epochs.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Epochs"}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503": {$ref: "#/components/responses/NoDetector"}

  /api/v1/problems:
    get:
      operationId: listProblems
      tags: [Nodes]
      summary: List faults, missing set-up and waiting decisions
      description: Returns the checklist of this node, which `flowhound status` and the console show.
      x-role: read
      responses:
        "200":
          description: The checklist. The response code is 200 even if it has faults.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Problems"}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "421": {$ref: "#/components/responses/UnknownHost"}

  /api/v1/status:
    get:
      operationId: getStatus
      tags: [Nodes]
      summary: Show the status of this node
      x-role: read
      responses:
        "200":
          description: The status. The response code is 200 even if the node is not ready.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Status"}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "421": {$ref: "#/components/responses/UnknownHost"}

  /api/v1/exporters:
    get:
      operationId: listExporters
      tags: [Nodes]
      summary: List exporters
      description: Returns the flow exporters of the collector on this node.
      x-role: read
      responses:
        "200":
          description: The exporters, highest record rate first.
          content:
            application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Exporter"}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503": {$ref: "#/components/responses/NoCollector"}

  /api/v1/exporters/refused:
    get:
      operationId: listRefusedExporters
      tags: [Nodes]
      summary: List sources of refused packets
      description: This route is kept for scripts written for release 0.1.0. `/api/v1/exporters` also lists these sources, and gives the reason in `problem`.
      x-role: read
      responses:
        "200":
          description: Up to 64 sources with refused packets in the last hour, most recent first.
          content:
            application/json: {schema: {type: array, items: {$ref: "#/components/schemas/RefusedExporter"}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503": {$ref: "#/components/responses/NoCollector"}

  /api/v1/members:
    get:
      operationId: listMembers
      tags: [Nodes]
      summary: List the detectors of the ring
      x-role: read
      responses:
        "200":
          description: The detectors.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Members"}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503": {$ref: "#/components/responses/NoDetector"}

  /api/v1/members/{name}/drain:
    post:
      operationId: drainMember
      tags: [Nodes]
      summary: Drain a detector
      description: "Moves the shards of a detector to the other detectors of the ring. The response does not wait for the move: poll `/api/v1/members` until `shards` is 0. Requires the role `admin`."
      x-role: admin
      parameters:
        - name: name
          in: path
          required: true
          description: The name of the detector.
          schema: {type: string}
      requestBody:
        description: "An empty object, so that a generated client sends `Content-Type: application/json`. The server needs only that header."
        required: true
        content:
          application/json:
            schema: {type: object}
            example: {}
      responses:
        "200":
          description: The detector as it was before the request.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Member"}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404":
          description: No detector with this name is sending heartbeats.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}
        "409":
          description: No other detector is available to take over the shards.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}
        "415": {$ref: "#/components/responses/NotJSON"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503":
          description: The detector is unreachable, or this node runs no detector.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}

  /api/v1/login:
    get:
      operationId: getLogin
      tags: [Nodes]
      summary: Show your login and role
      x-role: read
      responses:
        "200":
          description: The login that sent the request.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Login"}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503": {$ref: "#/components/responses/NoDetector"}
    post:
      operationId: logIn
      tags: [Nodes]
      summary: Begin a session
      description: The cookie of the response replaces the password for up to 12 hours, or until 2 hours pass without use. Its name differs between processes.
      x-role: public
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name, password]
              properties:
                name: {description: The login name., type: string}
                password: {description: Its password., type: string, format: password}
      responses:
        "200":
          description: The session has begun, and `Set-Cookie` has its token.
          content:
            application/json: {schema: {type: object}}
        "400":
          description: The request body is invalid.
          content:
            text/plain: {schema: {type: string}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "415": {$ref: "#/components/responses/NotJSON"}
        "421": {$ref: "#/components/responses/UnknownHost"}
    delete:
      operationId: logOut
      tags: [Nodes]
      summary: End your session
      x-role: public
      security: []
      responses:
        "200":
          description: The session of the request's cookie has ended, or there was none.
          content:
            application/json: {schema: {type: object}}
        "403": {$ref: "#/components/responses/Forbidden"}
        "421": {$ref: "#/components/responses/UnknownHost"}

  /api/v1/lookup:
    post:
      operationId: lookUp
      tags: [Key holder]
      summary: Find the pseudonyms of an address or a subscriber
      description: Works like `flowhound lookup`, on a node with a collector. The search is logged in the audit file before the response is sent.
      x-role: read
      x-right: reveal
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/LookupRequest"}
            example: {search: 198.51.100.7, reason: subscriber called}
      responses:
        "200":
          description: The result of the search.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Lookup"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "415": {$ref: "#/components/responses/NotJSON"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "429": {$ref: "#/components/responses/SupportLimit"}
        "500": {$ref: "#/components/responses/NoAudit"}
        "503": {$ref: "#/components/responses/NoEpoch"}

  /api/v1/reveal:
    post:
      operationId: reveal
      tags: [Key holder]
      summary: Show the addresses of hosts, of tickets, or of the servers of a case
      description: Works like `flowhound reveal`, on a node with a collector. Each host is logged in the audit file before the response is sent.
      x-role: read
      x-right: reveal
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/RevealRequest"}
            example: {case: 7, reason: ticket 2026-117}
      responses:
        "200":
          description: The hosts with their addresses.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Revealed"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404":
          description: The case does not exist or has no server or victim, or the key file cannot reveal any of the pseudonyms.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}
        "415": {$ref: "#/components/responses/NotJSON"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "429": {$ref: "#/components/responses/SupportLimit"}
        "500": {$ref: "#/components/responses/NoAudit"}
        "503": {$ref: "#/components/responses/NoEpoch"}

  /api/v1/names:
    get:
      operationId: listNames
      tags: [Key holder]
      summary: List the pseudonyms to replace after a key rotation
      description: "`flowhound keys rotate` uses this route."
      x-role: read
      responses:
        "200":
          description: The pseudonyms.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Names"}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503": {$ref: "#/components/responses/NoDetector"}
    post:
      operationId: setNames
      tags: [Key holder]
      summary: Report new pseudonyms after a key rotation
      description: "`flowhound keys rotate` uses this route, so that cases and lists continue under the new key. Requires the role `admin`."
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NamesRequest"}
            example: {now: {p1.1.abcdefghijklmnopqrstuvwxya: p1.2.zyxwvutsrqponmlkjihgfedcba}}
      responses:
        "200":
          description: The new pseudonyms were stored.
          content:
            application/json: {schema: {$ref: "#/components/schemas/NamesResult"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/NotJSON"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "500": {$ref: "#/components/responses/LogFailed"}
        "503": {$ref: "#/components/responses/NoDetector"}

  /api/v1/league:
    get:
      operationId: downloadLeague
      tags: [Key holder]
      summary: Download the input for a league round
      description: "`flowhound league` uses this route. It returns the part of the host graph that is relevant to a league (cooperation between operators)."
      x-role: read
      parameters:
        - name: least
          in: query
          description: Only customers with at least this many rarely used outside peers are included.
          schema: {type: integer, minimum: 2, maximum: 64, default: 6}
        - name: popular
          in: query
          description: The maximum number of customers per outside host. Outside hosts with more customers are skipped.
          schema: {type: integer, minimum: 2, maximum: 255, default: 12}
      responses:
        "200":
          description: The data, in an internal binary format.
          content:
            application/octet-stream: {schema: {type: string, format: binary}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409":
          description: This detector is part of a ring. A league needs a detector that holds the whole graph.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Error"}}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503": {$ref: "#/components/responses/Busy"}
    post:
      operationId: setLeague
      tags: [Key holder]
      summary: Report the result of a league round
      description: "`flowhound league run` uses this route. The result replaces the result of the previous round. Requires the role `admin`."
      x-role: admin
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/LeagueRequest"}
            example: {at_ms: 1798312800000, groups: []}
      responses:
        "200":
          description: The result was stored.
          content:
            application/json: {schema: {$ref: "#/components/schemas/LeagueResult"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/NotJSON"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "500": {$ref: "#/components/responses/LogFailed"}
        "503": {$ref: "#/components/responses/NoDetector"}

  /healthz:
    get:
      operationId: getHealth
      tags: [Monitoring]
      summary: Liveness check
      x-role: none
      responses:
        "200":
          description: The process is alive. The body is `ok`.
          content:
            text/plain: {schema: {type: string}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503":
          description: The detector is stuck. The body gives the reason.
          content:
            text/plain: {schema: {type: string}}

  /readyz:
    get:
      operationId: getReadiness
      tags: [Monitoring]
      summary: Readiness check
      x-role: none
      responses:
        "200":
          description: The node is processing current data. The first line is `ready`. Each further line is a warning.
          content:
            text/plain: {schema: {type: string}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503":
          description: The node is not ready. The body gives the reason.
          content:
            text/plain: {schema: {type: string}}

  /metrics:
    get:
      operationId: getMetrics
      tags: [Monitoring]
      summary: Prometheus metrics
      description: "`docs/metrics.md` lists the metrics."
      x-role: read
      responses:
        "200":
          description: The metrics, in the Prometheus exposition format.
          content:
            text/plain: {schema: {type: string}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "503":
          description: Four other scrapes are in progress.
          content:
            text/plain: {schema: {type: string}}

  /debug/pprof/{name}:
    get:
      operationId: getProfile
      tags: [Monitoring]
      summary: Download a Go profile
      description: Returns a profile for `go tool pprof`. The parameter `debug` is ignored, because text profiles could reveal IP addresses.
      x-role: read
      parameters:
        - name: name
          in: path
          required: true
          description: The name of a Go runtime profile, such as `heap`, `allocs` or `goroutine`. Use `profile` for CPU time.
          schema: {type: string}
        - name: seconds
          in: query
          description: The duration of a CPU profile, 30 by default. For other profiles, this parameter returns the change over the duration.
          schema: {type: integer, minimum: 1}
      responses:
        "200":
          description: The profile, in the pprof format.
          content:
            application/octet-stream: {schema: {type: string, format: binary}}
        "400":
          description: "`seconds` is invalid."
          content:
            text/plain: {schema: {type: string}}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404":
          description: The profile does not exist.
          content:
            text/plain: {schema: {type: string}}
        "421": {$ref: "#/components/responses/UnknownHost"}
        "500":
          description: Another CPU profile is running, for example because `profiling.server` is set.
          content:
            text/plain: {schema: {type: string}}

components:
  securitySchemes:
    password:
      type: http
      scheme: basic
      description: A user from `flowhound login add`, or from `basic_auth_users` in the file that `http.web_config` names.
  parameters:
    CaseNumber:
      name: number
      in: path
      required: true
      description: The case number.
      schema: {type: integer, format: int64, minimum: 1, maximum: 4294967295}
  responses:
    BadRequest:
      description: A parameter or the request body is invalid.
      content:
        application/json: {schema: {$ref: "#/components/schemas/Error"}}

    SupportLimit:
      description: A login with the role `support` has reached its limit of searches or customers.
      content:
        application/json: {schema: {$ref: "#/components/schemas/Error"}}

    Unauthorized:
      description: The user name or password is missing or wrong.
      content:
        text/plain: {schema: {type: string}}

    Forbidden:
      description: |
        Access is denied. The body is JSON if the login lacks a role or a right. It is plain text in these cases:

        - The login has no role.
        - A browser sent a cross-origin POST or DELETE.
        - `http.listen` is not a loopback address and `http.web_config` is not set.
      content:
        application/json: {schema: {$ref: "#/components/schemas/Error"}}
        text/plain: {schema: {type: string}}

    Conflict:
      description: Another request changed the same data at the same time. Retry the request.
      content:
        application/json: {schema: {$ref: "#/components/schemas/Error"}}

    TooLarge:
      description: The request body is larger than 4 MiB.
      content:
        application/json: {schema: {$ref: "#/components/schemas/Error"}}

    NotJSON:
      description: "The header `Content-Type: application/json` is missing."
      content:
        text/plain: {schema: {type: string}}

    UnknownHost:
      description: The name in the `Host` header is not in `http.hosts`.
      content:
        text/plain: {schema: {type: string}}

    LogFailed:
      description: The detector could not read or write the contact log.
      content:
        application/json: {schema: {$ref: "#/components/schemas/Error"}}

    NoAudit:
      description: The audit file cannot be written, or the key file or the table of subscribers cannot be read. Nothing is revealed.
      content:
        application/json: {schema: {$ref: "#/components/schemas/Error"}}

    NoCollector:
      description: This node runs no collector, or the collector is still starting.
      content:
        application/json: {schema: {$ref: "#/components/schemas/Error"}}

    NoDetector:
      description: This node runs no detector, or the detector is still starting.
      content:
        application/json: {schema: {$ref: "#/components/schemas/Error"}}

    NoEpoch:
      description: The first epoch has not finished, or this node runs no detector.
      content:
        application/json: {schema: {$ref: "#/components/schemas/Error"}}

    Busy:
      description: Two downloads of scores, links or league data are already running, the first epoch has not finished, or this node runs no detector.
      content:
        application/json: {schema: {$ref: "#/components/schemas/Error"}}
  schemas:
    Error:
      description: An error response.
      type: object
      required: [error]
      properties:
        error:
          description: The reason, as text.
          type: string

    FindingKind:
      description: |
        The kind of a finding or a case. The kinds that `Group.kind` lacks are hints and never form a case.

        - `overlay`: P2P group
        - `seeded`: group around feed matches
        - `shared-peers`: customers that share outside peers or one unusual port
        - `shared-servers`: outside servers whose clients include more known bots than expected by chance
        - `star`: shared beacon (many hosts beacon to one server)
        - `fan`: fan-out beacon (one host beacons to many)
        - `league`: group that several operators found together
        - `scan`: port scan
        - `spam`: mail to many servers
        - `brute-force`: password guessing
        - `flood`: DDoS traffic to one address, or spread over many
        - `c2`: connection to a known C2 server
        - `popular-server`: connection to a known C2 server that looks legitimate (a hint, with a case to review)
        - `listed`: a threat feed lists the host itself
        - `dead-server`: repeated connections to servers that never reply
        - `odd-port`: repeated small connections to a rare server on an unusual port
        - `family`: traffic that resembles a confirmed malware family
        - `reflector`: an open UDP service that is abused for a reflection attack
        - `rank`: high PageRank from known bots (hosts that are listed, confirmed or have a finding)
      type: string
      enum: [overlay, seeded, shared-peers, shared-servers, star, fan, league, scan, spam, brute-force, flood, c2, popular-server, listed, dead-server, odd-port, family, reflector, rank] # generated: kinds of findings

    CustomerState:
      description: |
        The state of a customer. Active and idle customers form the infected list.

        - `active`: there is evidence from the last hour, or a feed lists the customer
        - `idle`: the evidence is older, but still in the window
        - `quiet`: the evidence ended, and the customer left the infected list in the last 7 days
        - `watch`: there are only hints
      type: string
      enum: [active, idle, quiet, watch]

    CaseState:
      description: |
        The triage state of a case.

        - `open`: the case needs a verdict
        - `gone`: the case has no verdict and has not been seen for an hour
        - `botnet`: confirmed by a verdict
        - `harmless`: cleared by a verdict or an allowlist rule
        - `later`: postponed by a verdict
        - `dismissed`: the case has no verdict, and all its customers are dismissed
      type: string
      enum: [open, gone, botnet, harmless, later, dismissed]

    Reason:
      description: |
        The reason for a verdict. Each verdict has its own reasons.

        - `botnet`: `malware`, `honeypot`, `reported`
        - `harmless`: `file-sharing`, `infrastructure`, `application`, `measurement`, `mistake`
        - `later`: `investigating`, `waiting`
      type: string
      enum: [malware, honeypot, reported, file-sharing, infrastructure, application, measurement, mistake, investigating, waiting]

    LooksLike:
      description: The type of traffic that a group resembles. Empty if unknown.
      type: string
      enum: [the control traffic of a botnet, a botnet, file sharing, guessing passwords, ordinary use, ""]

    Epoch:
      description: A summary of one epoch.
      type: object
      required: [slice, end, ranked, searched, seq, full, without, hosts, links, suspects, left_out, clusters, seeds, supersteps, delta, seconds]
      properties:
        slice:
          description: The number of the newest slice in the epoch.
          type: integer
          format: int64
        end:
          description: The end of that slice.
          type: string
          format: date-time
        ranked:
          description: The time when the results were published.
          type: string
          format: date-time
        searched:
          description: The end of the slice in which the groups were found. In a large graph it is up to half an hour before `end`, and the next slice gave the ranks of customers and the facts of the groups.
          type: string
          format: date-time
        seq:
          description: The position of the epoch in the contact log. It identifies the epoch on all detectors of a ring.
          type: integer
          format: int64
        full:
          description: Always true, for clients of release 0.1.0. It does not mean that the ranks are new. In a large graph, the customers' ranks are kept until the next search, and `searched` tells their age.
          type: boolean
        without:
          description: The collectors that the epoch did not wait for.
          type: array
          items: {type: string}
        hosts:
          description: The number of hosts in the graph.
          type: integer
        links:
          description: The number of links in the graph.
          type: integer
        suspects:
          description: The number of suspects.
          type: integer
        left_out:
          description: The number of suspects that were omitted because of `detector.max_suspects`.
          type: integer
        clusters:
          description: The number of groups found.
          type: integer
        seeds:
          description: The number of feed matches in the graph.
          type: integer
        supersteps:
          description: The number of PageRank iterations.
          type: integer
        delta:
          description: The sum of all rank changes in the last iteration.
          type: number
        sent_bytes:
          description: The bytes sent to the other detectors of the ring.
          type: integer
          format: int64
        seconds:
          description: The duration of each analysis stage in seconds, by stage name.
          type: object
          additionalProperties: {type: number}

    Epochs:
      description: The recent epochs of this detector.
      type: object
      required: [epochs]
      properties:
        epochs:
          description: Up to 64 epochs, newest first.
          type: array
          items: {$ref: "#/components/schemas/Epoch"}

    Flow:
      description: An evidence flow that the host itself sent. Use it to find the subscriber in your RADIUS, DHCP or CGNAT logs.
      type: object
      required: [time, proto]
      properties:
        time:
          description: A time when the host sent a packet of this flow, to the second, corrected for the error of the router's clock.
          type: string
          format: date-time
        proto:
          description: The IP protocol.
          type: integer
          minimum: 0
          maximum: 255
        src_port:
          description: The source port. If `public` is set, this is a port of that address.
          type: integer
          minimum: 0
          maximum: 65535
        dst_port:
          description: The destination port.
          type: integer
          minimum: 0
          maximum: 65535
        public:
          description: The pseudonym of the flow's source address, if that is not the host itself. This is the address that a subscriber used, or the public address of a host behind CGNAT.
          type: string

    Finding:
      description: One piece of evidence about a host.
      type: object
      required: [kind, text, weight]
      properties:
        kind:
          description: The kind of finding.
          allOf: [{$ref: "#/components/schemas/FindingKind"}]
        text:
          description: What the host did. The text completes the sentence "This host ...".
          type: string
        weight:
          description: The weight in the bot score. A finding with 50 or more puts the host on the infected list. A lower weight is a hint. The weight is 0 on the quiet list.
          type: integer
          minimum: 0
          maximum: 99
        time:
          description: The time of the latest evidence.
          type: string
          format: date-time
        count:
          description: The main number in `text`, such as the number of scanned addresses.
          type: integer
          format: int64
        case:
          description: The number of the case that contains this finding.
          type: integer
          format: int64
        confirmed:
          description: True if the case has the verdict `botnet`.
          type: boolean
        reviewed:
          description: True if that verdict covers this host, so that its notice needs no review of its own.
          type: boolean
        family:
          description: The malware family that the verdict names.
          type: string
        feeds:
          description: The threat feeds that the finding rests on.
          type: array
          items: {type: string}
        feed_family:
          description: The malware family that a threat feed names.
          type: string
        campaign_source:
          description: In a confirmed case of shared servers, what the known bots that led to it have in common, such as `listed by shadowserver for android-vo1d`.
          type: string
        server:
          description: The pseudonym of the known C2 server that the host connected to.
          type: string
        flow:
          description: The latest evidence flow.
          allOf: [{$ref: "#/components/schemas/Flow"}]
        report:
          description: Present if `flow` is the row of an outside report.
          allOf: [{$ref: "#/components/schemas/Report"}]
        earlier:
          description: The newest row of up to four other families that reports name for a subscriber, the newest first.
          type: array
          items: {$ref: "#/components/schemas/ReportRow"}

    ReportRow:
      description: A row of an outside report that is not the finding's flow.
      type: object
      required: [text, time]
      properties:
        text:
          description: What the row says, to be read after "This host".
          type: string
        time:
          description: The time of the row.
          type: string
          format: date-time
        family:
          description: The malware family that the row names.
          type: string
        dst_port:
          description: The destination port of its connection.
          type: integer

    Report:
      description: Where the row of an outside report comes from.
      type: object
      required: [feed]
      properties:
        feed:
          description: The name of the feed.
          type: string
        reporter:
          description: Who made the report, if its format says so.
          type: string
        type:
          description: The type of the report, such as `sinkhole`.
          type: string

    Standing:
      description: The state of a customer over time. All fields are omitted if the host is on no list.
      type: object
      properties:
        state:
          description: The current state.
          allOf: [{$ref: "#/components/schemas/CustomerState"}]
        new:
          description: True if the host joined the infected list in the last 24 hours.
          type: boolean
        first_seen:
          description: The time of the earliest evidence. Omitted on the watch list.
          type: string
          format: date-time
        last_seen:
          description: The time of the latest evidence. Omitted if a feed entry is the only evidence.
          type: string
          format: date-time

    ListedHost:
      description: An entry of the infected list, the watch list or the quiet list.
      allOf:
        - {$ref: "#/components/schemas/Standing"}
        - type: object
          required: [pseudonym, score, findings]
          properties:
            pseudonym:
              description: The pseudonym of the host.
              type: string
            score:
              description: The bot score. A host with 50 or more is infected. The score is not a probability.
              type: integer
              minimum: 0
              maximum: 100
            findings:
              description: The findings, highest weight first.
              type: array
              items: {$ref: "#/components/schemas/Finding"}

    Infected:
      description: One page of the infected list, the watch list or the quiet list.
      type: object
      required: [epoch, list, infected, watch, quiet, total, offset, kinds, customers_known, hosts]
      properties:
        epoch:
          description: The epoch that produced the list.
          allOf: [{$ref: "#/components/schemas/Epoch"}]
        list:
          description: The list that this page belongs to.
          type: string
          enum: [infected, watch, quiet]
        kind:
          description: The `kind` filter of the request.
          allOf: [{$ref: "#/components/schemas/FindingKind"}]
        infected:
          description: The size of the whole infected list.
          type: integer
        watch:
          description: The size of the whole watch list.
          type: integer
        quiet:
          description: The size of the whole quiet list.
          type: integer
        total:
          description: The number of hosts that match the filters, on all pages.
          type: integer
        offset:
          description: The `offset` of the request.
          type: integer
        kinds:
          description: The number of hosts on this list for each kind of finding, before filtering.
          type: object
          additionalProperties: {type: integer}
        customers_known:
          description: False if no host in the window is in `collector.customers`. The list can then include outside hosts.
          type: boolean
        feed_warning:
          description: Says that no living C2 feed is loaded. Omitted if one is.
          type: string
        issues:
          description: For each feed with the role `infected`, the times at which its newest reports about bots begin. The list has their rows.
          type: object
          additionalProperties: {type: array, items: {type: string, format: date-time}}
        ended:
          description: The findings that have convicted within the last window and no longer do, and all that `/api/v1/withdrawn` has. Omitted without `ended=true`.
          type: array
          items: {$ref: "#/components/schemas/Ending"}
        cleanups:
          description: The latest cleanup of each customer in the last 30 days. Omitted without `ended=true`.
          type: array
          items: {$ref: "#/components/schemas/Cleanup"}
        undone_cleanups:
          description: The cleanups that were undone in the last 30 days, and not recorded again. `by` is the login that undid one. Omitted without `ended=true`.
          type: array
          items: {$ref: "#/components/schemas/Cleanup"}
        later_traffic:
          description: The traffic that is newer than a customer's evidence, and may be its bot's. Omitted without `ended=true`.
          type: array
          items: {$ref: "#/components/schemas/LaterTraffic"}
        harmless_cases:
          description: The numbers of the harmless cases. Omitted without `ended=true`.
          type: array
          items: {type: integer, format: int64}
        hosts:
          description: The hosts on this page.
          type: array
          items: {$ref: "#/components/schemas/ListedHost"}

    Ending:
      description: Why a kind of finding does not convict a customer any more.
      type: object
      required: [pseudonym, kind, by]
      properties:
        pseudonym:
          description: The pseudonym of the customer.
          type: string
        kind:
          description: The kind of finding.
          allOf: [{$ref: "#/components/schemas/FindingKind"}]
        by:
          description: The reason. `verdict` also stands for a verdict `botnet` that was taken back. `feed` says that its entries are gone or doubted, `evidence` that its traffic is only a hint, and `attribution` that its flows are another customer's. `cleanup` says that the customer has cleaned up since. `expired` says that its traffic has left the window, or was not found again.
          type: string
          enum: [verdict, dismissal, exemption, feed, evidence, attribution, cleanup, expired]
        seen:
          description: The time of the hint that the finding has become.
          type: string
          format: date-time
        holder:
          description: The pseudonym of the subscriber who has all such findings of this address now.
          type: string

    Tally:
      description: Counts of infected customers.
      type: object
      required: [infected, active, new]
      properties:
        infected:
          description: The number of infected customers.
          type: integer
        active:
          description: The number of infected customers in the state `active`.
          type: integer
        new:
          description: The number of customers that joined the infected list in the last 24 hours.
          type: integer

    Overview:
      description: The number of infected customers, in total and by kind of finding.
      allOf:
        - {$ref: "#/components/schemas/Tally"}
        - type: object
          required: [epoch, customers_known, quiet, watch, trend, behaviours]
          properties:
            epoch:
              description: The epoch that produced the counts.
              allOf: [{$ref: "#/components/schemas/Epoch"}]
            customers_known:
              description: False if no host in the window is in `collector.customers`. The counts can then include outside hosts.
              type: boolean
            quiet:
              description: The size of the quiet list.
              type: integer
            watch:
              description: The size of the watch list.
              type: integer
            trend:
              description: The size of the infected list over the last 7 days, oldest first.
              type: array
              items: {$ref: "#/components/schemas/TrendPoint"}
            behaviours:
              description: The counts by kind of finding, largest first. A customer can count in several kinds.
              type: array
              items: {$ref: "#/components/schemas/Behaviour"}
            botnets:
              description: The confirmed cases, and those with servers or peers that alert or convict, largest first.
              type: array
              items: {$ref: "#/components/schemas/Botnet"}
            without_botnet:
              description: The number of infected customers that are in none of `botnets`.
              type: integer

    Botnet:
      description: A case, with the customers that it convicts. Until a verdict takes effect, members that other evidence convicts count too.
      allOf:
        - {$ref: "#/components/schemas/Tally"}
        - type: object
          required: [number, kind, state, last_active]
          properties:
            number: {type: integer, description: The number of the case.}
            kind: {type: string, description: The kind of the case.}
            key: {type: string, description: "What its hosts have in common, such as `TCP 23`."}
            family: {type: string, description: "The malware that its verdict names, or else a feed."}
            state: {type: string, description: The state of the case.}
            confirmed: {type: boolean, description: True if the verdict `botnet` is in force.}
            hidden: {type: integer, description: The number of further customers that the verdict `botnet` would convict.}
            takes_effect: {type: string, format: date-time, description: "When the next analysis is due, if the verdict convicts nobody before it."}
            last_active: {type: string, format: date-time, description: The end of the latest slice with traffic between members.}
            expires: {type: string, format: date-time, description: "When the confirmation of a server with bots ends, if that is near or past."}
            expired: {type: boolean, description: True if `expires` is past.}
            remaining: {type: integer, description: The number of bots of its largest confirmed server that are not known to have stopped.}
            server:
              description: The server to which the bots moved last, or else the one with the most known bots.
              allOf: [{$ref: "#/components/schemas/CaseServer"}]
            servers: {type: integer, description: The number of its servers.}
            peers: {type: integer, description: The number of outside hosts in a case without servers.}

    TrendPoint:
      description: The size of the infected list at one time.
      type: object
      required: [time, infected]
      properties:
        time:
          description: The time of the count.
          type: string
          format: date-time
        infected:
          description: The number of infected customers.
          type: integer

    Behaviour:
      description: The customers that are flagged as infected by one kind of finding.
      allOf:
        - {$ref: "#/components/schemas/Tally"}
        - type: object
          required: [kind, title, cases]
          properties:
            kind:
              description: The kind of finding.
              allOf: [{$ref: "#/components/schemas/FindingKind"}]
            title:
              description: A heading for this kind, such as "Port scan".
              type: string
            cases:
              description: The cases of this kind, largest first.
              type: array
              items: {$ref: "#/components/schemas/BehaviourCase"}

    BehaviourCase:
      description: The customers that are flagged as infected by one case.
      allOf:
        - {$ref: "#/components/schemas/Tally"}
        - type: object
          required: [number, state]
          properties:
            number:
              description: The case number.
              type: integer
              format: int64
            key:
              description: What the members have in common, such as "TCP 23".
              type: string
            says:
              description: The title of the case.
              type: string
            state:
              description: The triage state.
              allOf: [{$ref: "#/components/schemas/CaseState"}]
            family:
              description: The malware family from the verdict.
              type: string
            cleaned:
              description: The number of members that it no longer convicts, because they have cleaned up.
              type: integer

    Host:
      description: Everything that the latest epoch contains about one host.
      allOf:
        - {$ref: "#/components/schemas/Standing"}
        - type: object
          required: [pseudonym, slice, case, gain, score, bot_score, list, findings, client_rank, server_rank, client_share, server_share, seeded_client_rank, seeded_server_rank, seed, out, in, suspect, beats, peers_total, peers]
          properties:
            pseudonym:
              description: The pseudonym of the host.
              type: string
            slice:
              description: The slice number of the epoch.
              type: integer
              format: int64
            case:
              description: The number of the host's current or most recent case, or 0.
              type: integer
              format: int64
            left:
              description: The time when the host was last in that case, if it has left.
              type: string
              format: date-time
            victim:
              description: True if the other members of that case attack this host.
              type: boolean
            gain:
              description: The significance of the host's most significant group, or 0.
              type: number
            score:
              description: The same as `gain`. It is not the bot score.
              deprecated: true
              type: number
            bot_score:
              description: The bot score. A host with 50 or more is infected.
              type: integer
              minimum: 0
              maximum: 100
            list:
              description: The list that contains the host. Empty if the bot score is 0.
              type: string
              enum: [infected, watch, ""]
            findings:
              description: The findings, highest weight first.
              type: array
              items: {$ref: "#/components/schemas/Finding"}
            convicting:
              description: How many of the first `findings` justify a notice. The others are hints.
              type: integer
            listed_as:
              description: The pseudonym of the subscriber under which the lists and cases have the findings of this address, because its accounting came after the flows. The findings here are the subscriber's of those kinds.
              type: string
            has_evidence:
              description: True if a finding puts the host on the infected list, and has an evidence flow that identifies the subscriber. Without one, no notice is sent.
              type: boolean
            joined:
              description: The cases of these findings.
              type: array
              items: {$ref: "#/components/schemas/JoinedCase"}
            cleanup:
              description: The customer's latest cleanup of the last 30 days.
              allOf: [{$ref: "#/components/schemas/Cleanup"}]
            outside:
              description: True if the host has traffic, and is outside the customer prefixes. Omitted if none are known.
              type: boolean
            past_cleanups:
              description: Its earlier and its undone cleanups, the latest first.
              type: array
              items: {$ref: "#/components/schemas/Cleanup"}
            before_cleanup:
              description: The findings that do not count, because nothing proves them newer than the cleanup.
              type: array
              items: {$ref: "#/components/schemas/Finding"}
            withdrawn:
              description: The findings that do not count, and the host's exemptions.
              type: array
              items: {$ref: "#/components/schemas/WithdrawnFinding"}
            dismissals:
              description: The host's dismissals, with or without a finding, newest first.
              type: array
              items: {$ref: "#/components/schemas/Dismissal"}
            customer:
              description: True if the host is in `collector.customers`.
              type: boolean
            client_rank:
              description: The PageRank as a client, as a multiple of the average.
              type: number
            server_rank:
              description: The PageRank as a server, as a multiple of the average.
              type: number
            client_share:
              description: The fraction of hosts with the same or a higher client rank.
              type: number
            server_share:
              description: The fraction of hosts with the same or a higher server rank.
              type: number
            seeded_client_rank:
              description: The client rank when PageRank starts from the feed matches. Null if the graph has no feed matches.
              type: number
              nullable: true
            seeded_server_rank:
              description: The server rank when PageRank starts from the feed matches. Null if the graph has no feed matches.
              type: number
              nullable: true
            seed:
              description: True if the host is a feed match.
              type: boolean
            feeds:
              description: The feeds that name the host.
              type: array
              items: {type: string}
            out:
              description: The number of outgoing links.
              type: integer
              format: int64
            in:
              description: The number of incoming links.
              type: integer
              format: int64
            suspect:
              description: The host's entry among the suspects. Null if the host is not a suspect.
              type: object
              allOf: [{$ref: "#/components/schemas/SuspectHost"}]
              nullable: true
            beats:
              description: Up to 10 beacons from or to this host, the strongest first.
              type: array
              items: {$ref: "#/components/schemas/Beacon"}
            peers_total:
              description: The total number of peers.
              type: integer
            peers:
              description: The peers. Members of the host's group come first, then those with the highest `gain`.
              type: array
              items: {$ref: "#/components/schemas/Peer"}
            services:
              description: The traffic with up to 50,000 peers, summed by service. The service with the most flows comes first.
              type: array
              items: {$ref: "#/components/schemas/Service"}

    WithdrawnBy:
      description: |
        Why evidence does not count.

        - `verdict`: its case is harmless, by a verdict or an allowlist rule
        - `dismissal`: a person dismissed it for this host
        - `exemption`: `collector.harmless.exempt` names the host
      type: string
      enum: [verdict, dismissal, exemption]

    WithdrawnFinding:
      description: A finding that does not count. An exempt host is not examined, so an exemption has one entry of weight 0 for each kind that it covers.
      allOf:
        - {$ref: "#/components/schemas/Finding"}
        - type: object
          required: [by]
          properties:
            by:
              description: Why the finding does not count.
              allOf: [{$ref: "#/components/schemas/WithdrawnBy"}]
            dismissal:
              description: The kind of the dismissal that covers the finding. A dismissal of `c2` also covers a beacon to the same server.
              allOf: [{$ref: "#/components/schemas/FindingKind"}]

    Withdrawals:
      description: The evidence that does not count.
      type: object
      required: [withdrawn]
      properties:
        withdrawn:
          description: The withdrawn findings of the latest epoch. Dismissals and exemptions are also included if the host has no such finding.
          type: array
          items: {$ref: "#/components/schemas/Withdrawal"}

    Withdrawal:
      description: A kind of finding that does not count against a host.
      type: object
      required: [pseudonym, kind, by]
      properties:
        pseudonym:
          description: The pseudonym of the host.
          type: string
        kind:
          description: The kind of finding.
          allOf: [{$ref: "#/components/schemas/FindingKind"}]
        by:
          description: Why it does not count.
          allOf: [{$ref: "#/components/schemas/WithdrawnBy"}]
        case:
          description: The number of the harmless case, if `by` is `verdict`.
          type: integer
          format: int64

    Dismissals:
      description: A list of dismissals.
      type: object
      required: [dismissals]
      properties:
        dismissals:
          description: The dismissals, newest first.
          type: array
          items: {$ref: "#/components/schemas/Dismissal"}

    Dismissal:
      description: A person's decision that one kind of finding does not count against one host.
      type: object
      required: [pseudonym, kind, reason, since, until]
      properties:
        pseudonym:
          description: The newest pseudonym of the host.
          type: string
        kind:
          description: The kind of finding.
          allOf: [{$ref: "#/components/schemas/FindingKind"}]
        reason:
          description: Why the findings are wrong.
          type: string
        by:
          description: Who dismissed them.
          type: string
        since:
          description: The end of the last slice before the dismissal.
          type: string
          format: date-time
        until:
          description: The time when the findings count again.
          type: string
          format: date-time

    CleanupRequest:
      description: A cleanup. It has either a `pseudonym` or a `customer`.
      type: object
      additionalProperties: false
      properties:
        pseudonym:
          description: The pseudonym of the host.
          type: string
        customer:
          description: A subscriber's name, or an address with an optional source port, which stands for its holder. The cleanup of an address counts once accounting proves the holder.
          type: string
        time:
          description: When the customer cleaned up, within the last 30 days. The default is now.
          type: string
          format: date-time
        note:
          description: What was done. It may be personal, and only `/api/v1/reveal` returns it. Requires a node with a collector and a detector.
          type: string
          maxLength: 1000

    Garden:
      description: The customers in the walled garden.
      type: object
      required: [walled]
      properties:
        walled:
          description: The pseudonyms of all customers who are walled now. All others count as released.
          type: array
          maxItems: 65536
          items: {type: string}

    Cleanup:
      description: The word of a customer that it has cleaned its devices.
      type: object
      required: [time]
      properties:
        pseudonym:
          description: The pseudonym of the customer.
          type: string
        time:
          description: When it cleaned up.
          type: string
          format: date-time
        by:
          description: The login that recorded it.
          type: string
        report:
          description: The customer's newest abuse report, if its row is from before the cleanup. Only the infected list has it.
          allOf: [{$ref: "#/components/schemas/Finding"}]
        undone:
          description: True if it was taken back. Only `past_cleanups` has this field.
          type: boolean
        undone_by:
          description: The login that took it back, in place of `by`.
          type: string

    LaterTraffic:
      description: For the kind `c2`, the use of a server that a verdict has confirmed, or has not ruled out, or that a case with an alert proposes. For an attack, what came after its evidence flow. It is no evidence, but keeps a ticket open.
      type: object
      required: [pseudonym, kind, time]
      properties:
        kind:
          description: The kind of finding.
          allOf: [{$ref: "#/components/schemas/FindingKind"}]
        pseudonym:
          description: The pseudonym of the customer.
          type: string
        time:
          description: The beginning of the newest slice with such traffic.
          type: string
          format: date-time

    DismissalRequest:
      description: A new dismissal.
      type: object
      required: [pseudonym, kind, reason]
      additionalProperties: false
      properties:
        pseudonym:
          description: The pseudonym of the host.
          type: string
        kind:
          description: The kind of finding. `rank` cannot be dismissed; it follows the kind of its group.
          allOf: [{$ref: "#/components/schemas/FindingKind"}]
        reason:
          description: Why the findings are wrong. One line, without IP or MAC addresses.
          type: string
          minLength: 1
          maxLength: 200
        days:
          description: The number of days until the findings count again.
          type: integer
          minimum: 1
          maximum: 365
          default: 30
        by:
          description: Who decided it. With a login, the login's name is used instead.
          type: string
          maxLength: 200

    JoinedCase:
      description: A case that a host belongs to.
      type: object
      required: [case, time]
      properties:
        case:
          description: The case number.
          type: integer
          format: int64
        time:
          description: The time when the host joined the case.
          type: string
          format: date-time

    SuspectHost:
      description: The reasons why a host is a suspect.
      type: object
      required: [place, cluster, evidence]
      properties:
        place:
          description: The position in `/api/v1/suspects`, starting at 1.
          type: integer
        since:
          description: The time when the host joined its case.
          type: string
          format: date-time
        cluster:
          description: The host's group.
          allOf: [{$ref: "#/components/schemas/Cluster"}]
        evidence:
          description: The evidence, as sentences.
          type: array
          items: {type: string}
          nullable: true

    Beacon:
      description: Connections between two hosts at a regular interval. Many benign programs beacon too.
      type: object
      required: [peer, calls, port, proto, period_seconds, jitter, strength, score, says]
      properties:
        peer:
          description: The pseudonym of the other host.
          type: string
        calls:
          description: True if this host is the client, false if it is the server.
          type: boolean
        port:
          description: The server port.
          type: integer
          minimum: 0
          maximum: 65535
        proto:
          description: The IP protocol.
          type: integer
          minimum: 0
          maximum: 255
        period_seconds:
          description: The beacon interval.
          type: number
        jitter:
          description: The standard deviation of the interval, divided by its mean.
          type: number
        strength:
          description: How clearly this is a beacon, from 0 to 1.
          type: number
        score:
          description: The same as `strength`.
          deprecated: true
          type: number
        says:
          description: The interval and jitter, as text.
          type: string

    Peer:
      description: A host that has a link with the requested host.
      type: object
      required: [pseudonym, bot_score, gain, score, suspect, same_cluster, seed, out, in, answered, last_seen, flows, bytes, port, proto]
      properties:
        pseudonym:
          description: The pseudonym of the peer.
          type: string
        bot_score:
          description: The peer's bot score.
          type: integer
        gain:
          description: The significance of the peer's most significant group, or 0.
          type: number
        score:
          description: The same as `gain`. It is not the bot score.
          deprecated: true
          type: number
        suspect:
          description: True if the peer is a suspect.
          type: boolean
        same_cluster:
          description: True if both hosts are in the same group.
          type: boolean
        seed:
          description: True if the peer is a feed match.
          type: boolean
        feeds:
          description: The feeds that name the peer.
          type: array
          items: {type: string}
        out:
          description: True if the host sent traffic to the peer.
          type: boolean
        in:
          description: True if the peer sent traffic to the host.
          type: boolean
        answered:
          description: True if the server replied, or if the flow data cannot show replies.
          type: boolean
        last_seen:
          description: The end of the slice with the latest contact.
          type: string
          format: date-time
        flows:
          description: The number of flows in both directions.
          type: integer
          format: int64
        bytes:
          description: The number of bytes in both directions.
          type: integer
          format: int64
        port:
          description: The server port of the latest contact.
          type: integer
          minimum: 0
          maximum: 65535
        proto:
          description: The IP protocol of the latest contact.
          type: integer
          minimum: 0
          maximum: 255

    Service:
      description: The traffic of a host on one service. Each peer counts once, under the service of its latest contact.
      type: object
      required: [proto, port, inbound, peers, unanswered, flows, bytes, last_contacts]
      properties:
        proto:
          description: The IP protocol.
          type: integer
          minimum: 0
          maximum: 255
        port:
          description: The server port.
          type: integer
          minimum: 0
          maximum: 65535
        inbound:
          description: True if the host is the server.
          type: boolean
        other:
          description: True if this entry sums all services in one direction that are not among the top 8. `proto` and `port` are then 0.
          type: boolean
        peers:
          description: The number of peers.
          type: integer
        unanswered:
          description: The number of peers with unanswered connections.
          type: integer
        flows:
          description: The number of flows in both directions.
          type: integer
          format: int64
        bytes:
          description: The number of bytes in both directions.
          type: integer
          format: int64
        last_contacts:
          description: The peers, counted by the slice of their latest contact. The oldest slice comes first.
          type: array
          items: {$ref: "#/components/schemas/PeersAt"}

    PeersAt:
      description: The peers whose latest contact was in one slice.
      type: object
      required: [time, peers]
      properties:
        time:
          description: The end of the slice.
          type: string
          format: date-time
        peers:
          description: The number of peers.
          type: integer

    Group:
      description: The properties of a group of hosts. Cases and clusters share these fields.
      type: object
      required: [kind, hosts, seeds, links, expected, gain, evidence, partners, pair_bytes, file_sharing, shares_files, level, looks_like, says, signs]
      properties:
        kind:
          description: The kind of group, as explained in `FindingKind`. Empty only in the cluster with `id` 0.
          type: string
          enum: [overlay, seeded, shared-peers, shared-servers, star, fan, league, scan, spam, brute-force, flood, c2, popular-server, listed, ""] # generated: kinds of groups
        key:
          description: What the members have in common, such as "TCP 23". Only groups of hosts with the same finding, such as `scan` or `c2`, have a key.
          type: string
        hosts:
          description: The number of members.
          type: integer
        customers:
          description: The number of members that are customers, which can be 0. Omitted if no customer prefixes are known.
          type: integer
        outside_hosts:
          description: The number of members that are not customers, which can be 0. Omitted if no customer prefixes are known.
          type: integer
        seeds:
          description: The number of members that are feed matches.
          type: integer
        links:
          description: The number of linked pairs of members.
          type: integer
        expected:
          description: The number of linked pairs expected by chance.
          type: number
        gain:
          description: The significance. The probability that such a group occurs by chance is at most e^-gain. The value is 0 for a group with a `key`.
          type: number
        evidence:
          description: The reasons why the hosts form a group, as sentences.
          type: array
          items: {type: string}
          nullable: true
        partners:
          description: The median number of peers that a member has within the group, or 0 if unknown.
          type: integer
        pair_bytes:
          description: The median number of bytes per linked pair, or 0 if unknown.
          type: integer
          format: int64
        period_seconds:
          description: The beacon interval of a `star` or `fan`, or of a `c2` case whose clients beacon together.
          type: number
        jitter:
          description: The standard deviation of the beacon interval, divided by its mean.
          type: number
        file_sharing:
          description: True if the traffic looks like file sharing.
          type: boolean
        shares_files:
          description: Whether the members share files. Empty only in the cluster with `id` 0.
          type: string
          enum: ["yes", "no", unknown, ""]
        level:
          description: The confidence that the group is a botnet. Empty only in the cluster with `id` 0.
          type: string
          enum: [likely a botnet, may be one, unclear, probably harmless, ""]
        confidence:
          description: The `level` as it is shown to people, such as "likely infected" for a single host. The wording can change.
          type: string
        entry:
          description: The feed entries that a group of the kind `c2`, `popular-server` or `listed` rests on.
          allOf: [{$ref: "#/components/schemas/Entry"}]
        looks_like:
          description: The type of traffic that the group resembles.
          allOf: [{$ref: "#/components/schemas/LooksLike"}]
        says:
          description: The title, in one sentence. It names the port, the feed and the family where they are known. In a case, it also has the first letters of the server's pseudonym.
          type: string
        signs:
          description: The indicators. Those for a botnet come first.
          type: array
          items: {$ref: "#/components/schemas/Indicator"}
          nullable: true
        hint:
          description: True if benign groups often show the same indicators. Such a group raises no alert.
          type: boolean

    Entry:
      description: The feed entries behind a group. Only a group with one known C2 server has more than `feeds`.
      type: object
      required: [feeds]
      properties:
        feeds:
          description: The names of the feeds.
          type: array
          items: {type: string}
        family:
          description: The malware family that a feed names.
          type: string
        since:
          description: The date of the entry, if the feed has one.
          type: string
          format: date
        beaconing:
          description: The number of clients that beacon to the server, or keep a low-traffic connection open.
          type: integer
        browsing:
          description: The number of clients that connect at random times, or download content.
          type: integer

    Indicator:
      description: An observation for or against a botnet.
      type: object
      required: [id, for, text]
      properties:
        id:
          description: The stable name of the indicator.
          type: string
          enum: [known-bots, clients-scan, clients-spam, little-data, unusual-port, closed-group, same-servers, most-share-files, some-share-files, file-sharing-ports, may-be-chance, common-use, local-discovery, server-pool, full-mesh, ordinary-use, bulk-transfers, known-program, most-clients-known, used-since-attack, flood-together, confirmed-servers, lead, sinkhole, bots-only, vendor-cloud, unanswered, rare-server, brute-force-target, client-scans, server-list, peer-list, same-interval, client-shares-files, scan, spam, brute-force, flood, c2, popular-server, listed] # generated: indicators
        for:
          description: True if the indicator suggests a botnet.
          type: boolean
        text:
          description: The observation, as text.
          type: string

    Case:
      description: A group of hosts that is tracked across epochs.
      allOf:
        - {$ref: "#/components/schemas/Group"}
        - type: object
          required: [number, life, state, rule, since, seen]
          properties:
            number:
              description: The case number.
              type: integer
              format: int64
            feeds:
              description: The feeds that name members of the case.
              type: array
              items: {type: string}
            life:
              description: How the case develops. A case is `new` for its first hour, and `gone` after an hour without being seen, or as soon as its feed entry is removed. It is `growing` or `shrinking` if its size changed by 10 % within a day.
              type: string
              enum: [new, growing, steady, shrinking, gone]
            state:
              description: The triage state.
              allOf: [{$ref: "#/components/schemas/CaseState"}]
            until:
              description: The time when a postponed case reopens.
              type: string
              format: date-time
            rule:
              description: The reason why an allowlist rule treats the case as benign. Empty if no rule applies.
              type: string
            since:
              description: The end of the slice in which the case was first seen.
              type: string
              format: date-time
            seen:
              description: The end of the slice in which the case was last seen.
              type: string
              format: date-time
            family:
              description: The malware family from the verdict.
              type: string
            verdict:
              description: The latest verdict.
              allOf: [{$ref: "#/components/schemas/Verdict"}]
            dismissed:
              description: The number of its customers that are dismissed.
              type: integer
            listed_servers:
              description: The number of C2 servers that the verdict confirms, counted per port. Only for the kind `shared-servers`.
              type: integer
            unreviewed_servers:
              description: The number of servers that wait for a repeated verdict `botnet`, counted per port. They joined after it, or are `undecided`.
              type: integer
            expires:
              description: When the confirmation of a server expires, if bots remain. Omitted until 3 days before.
              type: string
              format: date-time
            expired:
              description: True if `expires` has passed. The case is then `open`.
              type: boolean
            listing_lost:
              description: When the group last lost feed matches.
              type: string
              format: date-time
            listing_ended:
              description: True if their feed entries had ended or they had left, and no entry was withdrawn. That retracts no notice.
              type: boolean
            reviewed_members:
              description: The number of customers that the verdict `botnet` covers. Their notices need no review of their own.
              type: integer
            unreviewed_members:
              description: The number of customers that joined after the verdict `botnet`. Repeat the verdict to cover them.
              type: integer

    Verdict:
      description: A verdict on a case.
      type: object
      required: [place, is]
      properties:
        place:
          description: The position of the verdict in the contact log. Send it as `after` with the next verdict.
          type: integer
          format: int64
        is:
          description: The verdict. `open` means that the verdict was withdrawn or has expired.
          type: string
          enum: [botnet, harmless, later, open]
        reason:
          description: The reason for the verdict.
          allOf: [{$ref: "#/components/schemas/Reason"}]
        by:
          description: The author.
          type: string
        note:
          description: The author's note.
          type: string
        time:
          description: The end of the last slice before the verdict.
          type: string
          format: date-time
        future_members:
          description: True if the verdict `botnet` also covers the members that join later.
          type: boolean

    VerdictRequest:
      description: A new verdict. `family`, `by` and `note` must not contain an IP address or a MAC address.
      type: object
      required: [is]
      properties:
        is:
          description: The verdict. `later` postpones the case, and `open` withdraws the current verdict. `revealed` only records in the history that the addresses were revealed, and requires the role `admin`.
          type: string
          enum: [botnet, harmless, later, open, revealed]
        reason:
          description: The reason. It is required for `harmless`, and optional for `botnet` and `later`.
          allOf: [{$ref: "#/components/schemas/Reason"}]
        family:
          description: The malware family, only for `botnet`. It is stored in lower case.
          type: string
          pattern: ^[A-Za-z0-9-]{0,32}$
        days:
          description: The number of days until the case reopens. Required for `later`. With `botnet` on a case of the kind `shared-servers`, it is how long the servers are confirmed, by default 30. Not allowed otherwise.
          type: integer
          minimum: 1
          maximum: 365
        by:
          description: The author. If the request has a login, the login name is used instead.
          type: string
          maxLength: 200
        note:
          description: One line of text, such as a ticket number.
          type: string
          maxLength: 200
        after:
          description: The `verdict.place` that you last read, or 0 if the case had no verdict. If the case has a newer verdict, the request fails with status 409. Omit this field to overwrite any verdict.
          type: integer
          format: int64
        seen_at:
          description: The `seen` of the case as you last read it. The verdict `botnet` does not cover the members and servers that joined later. By default, it covers those of the latest epoch.
          type: string
          format: date-time
        future_members:
          description: With `botnet`, also send the notices of members that join later, without a review.
          type: boolean
        servers:
          description: With `botnet` on a case of the kind `shared-servers`, the pseudonyms of all servers to confirm. A confirmed server that is missing here loses its confirmation. By default, they are the proposed and the confirmed ones.
          type: array
          minItems: 1
          maxItems: 32768
          items:
            type: string
        vouched:
          description: The successors that you confirm in their own right. Any other loses its confirmation with its `parent`, even if it is in `servers`.
          type: array
          minItems: 1
          maxItems: 32768
          items:
            type: string
      additionalProperties: false

    Cases:
      description: The list of cases.
      type: object
      required: [epoch, open, total, left_out, probably_harmless, confirmed, cases]
      properties:
        epoch:
          description: The latest epoch.
          allOf: [{$ref: "#/components/schemas/Epoch"}]
        open:
          description: The number of open cases.
          type: integer
        total:
          description: The number of all cases. Cases that are gone are kept for 90 days.
          type: integer
        left_out:
          description: The number of groups in this epoch that got no case because the case storage is full.
          type: integer
        probably_harmless:
          description: A summary of the open cases that are probably harmless.
          allOf: [{$ref: "#/components/schemas/ProbablyHarmless"}]
        confirmed:
          description: All cases with the verdict `botnet` that were seen in the last 24 hours or still list servers, most recently active first. `top` does not limit this list.
          type: array
          items: {$ref: "#/components/schemas/ListedCase"}
        cases:
          description: The cases. Open cases come first, ordered by confidence and then by significance.
          type: array
          items: {$ref: "#/components/schemas/ListedCase"}

    ProbablyHarmless:
      description: The open cases that have the confidence `probably harmless` and raise no alert.
      type: object
      required: [cases, hosts, looks_like]
      properties:
        cases:
          description: The case numbers, in ascending order.
          type: array
          items: {type: integer, format: int64}
        hosts:
          description: The number of hosts that are currently in these cases.
          type: integer
        looks_like:
          description: The types of traffic that these cases resemble, most common first.
          type: array
          items: {$ref: "#/components/schemas/LooksLike"}

    ListedCase:
      description: A case in a list.
      allOf:
        - {$ref: "#/components/schemas/Case"}
        - type: object
          required: [ports, hourly, joined_last_day, last_active]
          properties:
            ports:
              description: The three most used services.
              type: array
              items: {$ref: "#/components/schemas/CasePort"}
            hourly:
              description: The number of members at hourly steps over the last 24 hours. The last of the 25 values is the current size.
              type: array
              items: {type: integer}
            joined_last_day:
              description: The number of members that joined in the last 24 hours.
              type: integer
            centre:
              description: The pseudonym of the central host, such as the C2 server or the victim.
              type: string
            last_active:
              description: The end of the latest slice with traffic between members.
              type: string
              format: date-time
            alarm:
              description: True if the case is open and raises an alert.
              type: boolean

    CaseDetails:
      description: A case with its members and history.
      allOf:
        - {$ref: "#/components/schemas/Case"}
        - type: object
          required: [clears, ports, sizes, history, members, former]
          properties:
            clients:
              description: The pseudonyms of the clients that the case remembers, by the pseudonym of their server. A confirmed server also has the bots that have left it. Present only on request.
              type: object
              additionalProperties: {type: array, items: {type: string}}
            clears:
              description: The condition that would end the case, as text. Empty if the case is gone.
              type: string
            ports:
              description: The services used between members, most used first.
              type: array
              items: {$ref: "#/components/schemas/CasePort"}
            sizes:
              description: The size over time, oldest first.
              type: array
              items: {$ref: "#/components/schemas/CaseSize"}
            history:
              description: The events, oldest first.
              type: array
              items: {$ref: "#/components/schemas/CaseEvent"}
            members:
              description: The current members. The central host comes first, then the customers, then the outside hosts. Within each, the newest come first.
              type: array
              items: {$ref: "#/components/schemas/CaseMember"}
            former:
              description: The hosts that left the case in the last week, most recent first.
              type: array
              items: {$ref: "#/components/schemas/CaseMember"}
            servers:
              description: All servers of a case of the kind `shared-servers`, and those that have left it but are still confirmed. The one with the most known bots comes first.
              type: array
              items: {$ref: "#/components/schemas/CaseServer"}
            usage:
              description: How most clients use the known C2 server. Missing if no usage has a majority.
              type: string
              enum: [beacons, browses]

    CaseServer:
      description: One port of a server that known bots lead to.
      type: object
      required: [pseudonym, proto, port, since, clients, known_bots]
      properties:
        pseudonym:
          description: The pseudonym of the server.
          type: string
        proto:
          description: The IP protocol.
          type: integer
          minimum: 0
          maximum: 255
        port:
          description: The server's port, 0 if the flows do not show it.
          type: integer
          minimum: 0
          maximum: 65535
        since:
          description: The time when it joined the case.
          type: string
          format: date-time
        clients:
          description: The number of customers that use it. It is 0 if its bots have left, and only the confirmation remains.
          type: integer
        known_bots:
          description: The number of its clients that are among the known bots that led to the case, or that the verdict convicts.
          type: integer
        class:
          description: What its clients make of it. Omitted if the latest search did not find it.
          type: string
          enum: [candidate, sinkhole, bots-only, shared]
        use:
          description: How its clients use it. Only `returns`, `stays` and `uploads` are a reason to propose it. Omitted if that was not judged.
          type: string
          enum: [returns, stays, uploads, once, downloads, unknown]
        pool:
          description: In a case with many servers, the name of those that are shown and chosen together, such as `proposed:uploads:6000/tcp`. Omitted if it stands alone.
          type: string
        proposed:
          description: True if the verdict `botnet` confirms it, unless the verdict names other `servers`. Omitted otherwise.
          type: boolean
        left_out:
          description: Why it is not proposed, to be read after "because". Omitted if it is proposed or confirmed.
          type: string
        warning:
          description: Why confirming it does not convict all its clients, for example because it is a CDN's address. Omitted if it does.
          type: string
        successor:
          description: True if it took over the bots of a confirmed server, and inherited the confirmation.
          type: boolean
        parent:
          description: The pseudonym of the server that a successor took over from.
          type: string
        undecided:
          description: True if the bots have left for it, and the flows cannot tell whether it is their C2 server. The case is then `open`, and its verdict stays in force.
          type: boolean
        first_used:
          description: The end of the first slice in which it had clients. Omitted before the verdict.
          type: string
          format: date-time
        last_used:
          description: The end of the last slice in which it had clients. Omitted before the verdict.
          type: string
          format: date-time
        listed_by:
          description: The case whose verdict confirms it as a C2 server. Omitted if none does.
          type: integer
          format: int64
        listed_since:
          description: The time when a verdict first confirmed it.
          type: string
          format: date-time
        listed_until:
          description: The time when the confirmation expires.
          type: string
          format: date-time

    CasePort:
      description: A service that members of a case use between them.
      type: object
      required: [port, proto, share]
      properties:
        port:
          description: The server port.
          type: integer
          minimum: 0
          maximum: 65535
        proto:
          description: The IP protocol.
          type: integer
          minimum: 0
          maximum: 255
        share:
          description: The fraction of linked pairs that use this service.
          type: number

    CaseSize:
      description: The size of a case from one time on.
      type: object
      required: [time, hosts, gain]
      properties:
        time:
          description: The time of the change.
          type: string
          format: date-time
        hosts:
          description: The number of members.
          type: integer
        gain:
          description: The significance at that time.
          type: number

    CaseEvent:
      description: An event in the history of a case.
      type: object
      required: [time, what]
      properties:
        time:
          description: The end of the slice in which the event was recorded.
          type: string
          format: date-time
        what:
          description: The event, or the verdict that was set. `took in` means that another case was merged into this case. `reopened` means that a verdict expired.
          type: string
          enum: [appeared, split from, took in, merged into, went away, came back, reopened, moved, botnet, harmless, later, open, revealed]
        case:
          description: The other case of a split or merge.
          type: integer
          format: int64
        reason:
          description: The reason, as text.
          type: string
        by:
          description: The author of a verdict.
          type: string
        note:
          description: The note of a verdict.
          type: string

    CaseMember:
      description: A member of a case.
      type: object
      required: [pseudonym, since, bot_score]
      properties:
        pseudonym:
          description: The pseudonym of the host.
          type: string
        since:
          description: The time when the host joined the case.
          type: string
          format: date-time
        until:
          description: The time when the host was last in the case, if it has left or the case is gone.
          type: string
          format: date-time
        role:
          description: Set only for the central host. `caller` is the client of a fan-out beacon.
          type: string
          enum: [server, caller, victim]
        acts_as:
          description: The role of the host if the case is a botnet. Omitted if unknown, and in the graph of a case.
          type: string
          enum: [bot, server, victim]
        was_server:
          description: True if the host was the server of this case earlier.
          type: boolean
        customer:
          description: True if the host is in `collector.customers`.
          type: boolean
        bot_score:
          description: The bot score.
          type: integer
          minimum: 0
          maximum: 100
        dismissed:
          description: True if a dismissal covers the host's part in this case. It must get neither a notice nor a blackhole route.
          type: boolean
        cleaned:
          description: True if the customer has cleaned up since its evidence flow in this case. It must get neither a notice nor a blackhole route.
          type: boolean
        finding:
          description: What the host did, in a case with a `key`, or if it has a `server`. The text completes the sentence "This host ...".
          type: string
        feed_family:
          description: The malware family that a threat feed names for that finding.
          type: string
        known_bot:
          description: True if evidence outside this case puts the host on the infected list. Only for the kind `shared-servers`, whose other customers may be hidden bots.
          type: boolean
        server:
          description: The pseudonym of the server, confirmed by this case's verdict, for which the host has the finding `c2`.
          type: string
        first_contact:
          description: The end of the slice with the earliest known contact in this case. Earlier contacts are possible.
          type: string
          format: date-time
        last_contact:
          description: The time of `flow`. Without `flow`, it is the end of the slice with the latest contact, and does not identify a subscriber.
          type: string
          format: date-time
        port:
          description: The server port of the latest contact.
          type: integer
          minimum: 0
          maximum: 65535
        proto:
          description: The IP protocol of the latest contact.
          type: integer
          minimum: 0
          maximum: 255
        own_port:
          description: The port on which other members connect to this host.
          type: integer
          minimum: 0
          maximum: 65535
        partners:
          description: The number of members that this host has a link with.
          type: integer
        flow:
          description: The latest evidence flow in this case.
          allOf: [{$ref: "#/components/schemas/Flow"}]

    CaseLinks:
      description: A part of the graph of a case.
      type: object
      required: [hosts, links]
      properties:
        hosts:
          description: Up to 400 members.
          type: array
          items: {$ref: "#/components/schemas/LinkedHost"}
        links:
          description: The links. Each link is a pair of indexes into `hosts`, starting at 0.
          type: array
          items: {type: array, items: {type: integer}, minItems: 2, maxItems: 2}

    LinkedHost:
      description: A member in the graph of a case.
      allOf:
        - {$ref: "#/components/schemas/CaseMember"}
        - type: object
          required: [seed]
          properties:
            seed:
              description: True if the host is a feed match.
              type: boolean

    Tickets:
      description: The state of `flowhound report`, and one page of its tickets.
      type: object
      required: [service, counts, total, offset, tickets]
      properties:
        service:
          description: The health of the service.
          allOf: [{$ref: "#/components/schemas/ReportService"}]
        counts:
          description: The number of tickets in each state. The filters apply, except for `state`.
          type: object
          additionalProperties: {type: integer}
        index:
          description: All matching tickets in short form, regardless of `top` and `offset`. Present only on request.
          type: array
          items:
            type: object
            required: [pseudonym, state]
            properties:
              pseudonym: {description: The pseudonym of the customer., type: string}
              state: {description: The state of the ticket., type: string}
              stage: {description: The narrowest `TicketStage` other than those of the garden., type: string}
              walled: {description: True if the line is in the walled garden., type: boolean}
              cases: {description: The cases of its findings. 0 stands for a finding without a case., type: array, items: {type: integer}}
              sources: {description: The pseudonyms of the addresses of its evidence flows., type: array, items: {type: string}}
        stages:
          description: The number of customers in each `TicketStage`. The filters apply, except for `state` and `stage`.
          type: object
          additionalProperties: {type: integer}
        summary:
          description: The states in `counts` that have tickets.
          type: array
          items: {$ref: "#/components/schemas/TicketCount"}
        host:
          description: The ticket of the host that the parameter `host` names, or why it has none.
          allOf: [{$ref: "#/components/schemas/HostTicket"}]
        total:
          description: The number of tickets that match all filters.
          type: integer
        offset:
          description: The number of matching tickets before this page.
          type: integer
        tickets:
          description: The review queue comes first, from the longest wait. The other tickets follow, from the newest event.
          type: array
          items: {$ref: "#/components/schemas/Ticket"}
        advice:
          description: For the parameter `host`, what the present texts say of its findings. It quotes no report. `/api/v1/reveal` has the text that was sent.
          allOf: [{$ref: "#/components/schemas/Advice"}]

    TicketStage:
      description: >-
        How far a customer has come. `infected` is the sum of `review`, `accounting`, `unsent`, `discarded` and `notified`.
        `notified` is the sum of `open`, `quiet` and `cleaned`. `cleaned` is the sum of `unverified`, `returned` and `verified`.
        They leave out retracted tickets, and those closed more than 30 days ago. `walled` and `probation` count the garden's lines now.
      type: string
      enum: [infected, review, accounting, unsent, discarded, notified, open, quiet, cleaned, unverified, returned, verified, walled, probation]

    TicketCount:
      description: The number of tickets in a state.
      type: object
      required: [state, label, count]
      properties:
        state:
          description: The state.
          allOf: [{$ref: "#/components/schemas/TicketState"}]
        label:
          description: The state in a few words.
          type: string
        count:
          description: The number of tickets.
          type: integer

    HostTicket:
      description: What `flowhound report` has done about a host.
      type: object
      required: [status]
      properties:
        status:
          description: The first status that applies. With `holder`, the host is an address, and the ticket is that of a subscriber who had it.
          type: string
          enum: [own, not_infected, no_evidence, not_set_up, holder, not_polled, skipped]
        ticket:
          description: The ticket, for `own` and `holder`.
          allOf: [{$ref: "#/components/schemas/Ticket"}]
        label:
          description: Why an infected host has no ticket, in a few words.
          type: string
        says:
          description: The status in a sentence.
          type: string

    ReportService:
      description: The health of `flowhound report` on this node.
      type: object
      required: [state, says, outputs]
      properties:
        state:
          description: The first state that applies. `stopped` means by the hourly limit. A `blind` service reports no customer as quiet, because flows are missing.
          type: string
          enum: [not_set_up, not_running, cannot_poll, stopped, blind, running]
        says:
          description: The state in a sentence.
          type: string
        halted:
          description: True if the service is set up, but sends no new notices.
          type: boolean
        polled:
          description: When the last poll ended.
          type: string
          format: date-time
        error:
          description: Why the last poll failed, without addresses and URLs.
          type: string
        epoch:
          description: The end of the last epoch that the service has read.
          type: string
          format: date-time
        stopped:
          description: When the hourly limit was exceeded.
          type: string
          format: date-time
        blind:
          description: Why flows are missing.
          type: string
        outputs:
          description: The outputs, ordered by name.
          type: array
          items: {$ref: "#/components/schemas/ReportOutput"}
        interval_seconds:
          description: The time between two polls.
          type: number
        garden:
          description: The name of the output that is a walled garden.
          type: string
        probation_seconds:
          description: For how long a cleanup frees a walled line.
          type: number

    ReportOutput:
      description: An output of `flowhound report`.
      type: object
      required: [name, pending]
      properties:
        name:
          description: The name in `report.outputs`.
          type: string
        pending:
          description: The number of events that the output has not accepted.
          type: integer
        error:
          description: Why the last attempt failed, without addresses and URLs.
          type: string
        since:
          description: When the attempts began to fail.
          type: string
          format: date-time
        gone:
          description: True if the webhook answered 410. It is not tried again until the service restarts.
          type: boolean
        refused:
          description: The mails that the SMTP server has refused for good, and that the desk still lacks.
          type: integer

    TicketState:
      description: |
        The first state that applies:

        - `review`: findings wait for a person.
        - `released`: a person has released the notice, and the next poll sends it.
        - `held`: the hourly limit holds the notice.
        - `undelivered`: an output has not accepted an event of this customer.
        - `notified`: an incident is open.
        - `accounting`: no accounting record has yet confirmed the subscriber's session.
        - `discarded`: a person has dropped the held notice.
        - `quiet`, `retracted`: the last incident ended with this event.
      type: string
      enum: [review, released, held, undelivered, notified, accounting, discarded, quiet, retracted]

    Ticket:
      description: What `flowhound report` remembers of an address or a subscriber. An infected customer has no ticket if none of its findings has an evidence flow, if the service skips it, or if `service.epoch` is older than the infected list.
      type: object
      required: [pseudonym, state, score, findings]
      properties:
        pseudonym:
          description: The pseudonym of the customer.
          type: string
        matches:
          description: The requested pseudonyms that are the customer's. After a key rotation they can differ from `pseudonym`.
          type: array
          items: {type: string}
        source_of:
          description: The requested pseudonyms of addresses that the customer's evidence flows came from.
          type: array
          items: {type: string}
        listed_as:
          description: The host that has the finding, if the list does not have it under this customer yet. Dismiss the finding there.
          type: string
        state:
          description: The state of the ticket.
          allOf: [{$ref: "#/components/schemas/TicketState"}]
        since:
          description: When the wait for a review began, or else the time of the last event.
          type: string
          format: date-time
        score:
          description: The bot score when the customer was last on the infected list.
          type: integer
        findings:
          description: The findings that the state is about, the newest first.
          type: array
          items: {$ref: "#/components/schemas/Finding"}
        label:
          description: The state in a few words.
          type: string
        says:
          description: What the state means, if the label does not say it.
          type: string
        why:
          description: The `reason` in words.
          type: string
        incident:
          description: The ID of the last incident.
          type: string
        first_notice:
          description: When its first notice was queued. Can be unknown for an incident that release 0.4.0 opened.
          type: string
          format: date-time
        last_notice:
          description: When its last notice was queued.
          type: string
          format: date-time
        quiet:
          description: When it ended with the event `quiet`.
          type: string
          format: date-time
        retracted:
          description: When it was retracted.
          type: string
          format: date-time
        reason:
          description: Why it was retracted, `named` or `new_kind` if the last event brought the subscriber's name or a new kind of finding, `cleaned` if a cleanup ended it, or `undone` if that was taken back.
          type: string
          enum: [verdict, dismissal, exemption, feed, evidence, attribution, merged, named, new_kind, cleaned, undone]
        wait:
          description: What the incident waits for before it becomes quiet. Omitted unless it is open.
          allOf: [{$ref: "#/components/schemas/Wait"}]
        cleaned:
          description: When the customer cleaned up, if that ended the incident or came after its end.
          type: string
          format: date-time
        verified:
          description: True if all traffic that flows and reports have shown of the cleaned customer has stopped.
          type: boolean
        garden:
          description: Omitted unless the line can be walled.
          allOf: [{$ref: "#/components/schemas/TicketGarden"}]
        activities:
          description: What flows and reports have shown of each kind of finding.
          type: array
          items: {$ref: "#/components/schemas/Activity"}
        history:
          description: The customer's remembered incidents, the oldest step first. Omitted unless the request names customers.
          type: array
          items: {$ref: "#/components/schemas/TicketEvent"}
        undelivered:
          description: The outputs that have not accepted an event of this customer.
          type: array
          items: {type: string}

    TicketGarden:
      description: Where a subscriber stands with the walled garden.
      type: object
      required: [state, claims_left]
      properties:
        state:
          description: A line that is `free` is walled when its bot is active.
          type: string
          enum: [warned, walled, probation, free]
        since:
          description: When the line was last walled or released.
          type: string
          format: date-time
        until:
          description: The end of the warning time or of the probation. Omitted while the notice is not delivered.
          type: string
          format: date-time
        claims_left:
          description: How many more cleanups would free the line.
          type: integer
        says:
          description: All this in a sentence.
          type: string
        claimed:
          description: The time of the newest cleanup that the state takes into account.
          type: string
          format: date-time

    Wait:
      description: What an open incident waits for.
      type: object
      required: [seconds, for]
      properties:
        seconds:
          description: How much longer the customer must be watched without new evidence.
          type: number
        for:
          description: What decides that time. `rate` is the bot's own, `unknown` says that it was seen too rarely to have one, `offline` that the subscriber has no session, `server` that it uses a server of its botnet's case, `router` that an exporter is silent, and `garden` that the line is walled.
          type: string
          enum: [quiet_after, rate, unknown, offline, server, router, garden]
        kind:
          description: The kind of finding that needs the time.
          allOf: [{$ref: "#/components/schemas/FindingKind"}]
        reports:
          description: The number of later abuse reports that must also lack the customer.
          type: integer

    Activity:
      description: How often flows have shown one kind of finding, and what they show since.
      type: object
      required: [kind, last, state, silent_seconds]
      properties:
        kind:
          description: The kind of finding.
          allOf: [{$ref: "#/components/schemas/FindingKind"}]
        last:
          description: The time of its newest evidence.
          type: string
          format: date-time
        per_day:
          description: The probes or sightings per day, not scaled by the sampling rate. Omitted if they are not known.
          type: number
        state:
          description: The state `stopped` says that flows would almost surely have shown it again. `silent` says the same of a line that may not have been in use.
          type: string
          enum: [goes_on, unknown, silent, stopped]
        silent_seconds:
          description: For how long the line has been watched since, or since a later cleanup.
          type: number
        needed_seconds:
          description: The silence that means something. Omitted if none does.
          type: number
        did:
          description: The beginning of `says`, before the time.
          type: string
        since:
          description: The end of `says`, after the time.
          type: string
        says:
          description: All this in a sentence.
          type: string

    TicketEvent:
      description: A step in the history of a customer.
      type: object
      required: [time, type, incident]
      properties:
        time:
          description: When the event was queued, or the customer cleaned up.
          type: string
          format: date-time
        type:
          description: The type of the event, or `cleaned`.
          type: string
          enum: [infected, still_infected, quiet, returned, retracted, cleaned, walled, released]
        reason:
          description: The reason of the event. `not_cleaned` marks the return after a false claim.
          type: string
        incident:
          description: The ID of the incident.
          type: string
        kinds:
          description: The kinds of the event's findings.
          type: array
          items: {type: string}
        says:
          description: The step in words.
          type: string
        undelivered:
          description: The outputs that lack the event.
          type: array
          items: {type: string}

    TicketOutcomes:
      description: What became of the tickets of a period. Retracted ones are left out.
      type: object
      required: [days, opened, returned, cleaned, quiet]
      properties:
        days:
          description: The length of the period, which ends now.
          type: integer
        opened:
          description: The incidents that began.
          type: integer
        returned:
          description: Those of them that followed an ended one.
          type: integer
        cleaned:
          description: The incidents that a cleanup ended, unless the bot went on or the cleanup was taken back.
          type: integer
        quiet:
          description: The incidents that silence ended.
          type: integer
        hours_to_end:
          description: The median time from the first notice to such an end. Omitted if there was none.
          type: number

    SendAllRequest:
      description: The tickets to release from the review queue.
      type: object
      required: [tickets]
      properties:
        tickets:
          description: The tickets.
          type: array
          minItems: 1
          maxItems: 1000
          items:
            allOf:
              - $ref: "#/components/schemas/SendRequest"
              - type: object
                required: [pseudonym]
                properties:
                  pseudonym:
                    description: The `pseudonym` of the ticket.
                    type: string

    SendResults:
      description: What became of each ticket.
      type: object
      required: [results]
      properties:
        results:
          description: The results, in the order of the request.
          type: array
          items:
            type: object
            required: [pseudonym]
            properties:
              pseudonym:
                description: The `pseudonym` of the ticket.
                type: string
              ticket:
                description: The updated ticket, if it was released.
                allOf: [{$ref: "#/components/schemas/Ticket"}]
              error:
                description: Why it was not released.
                type: string

    SendRequest:
      description: The findings to release from the review queue.
      type: object
      required: [kinds]
      properties:
        kinds:
          description: The kinds of the findings that you have reviewed. Findings of other kinds stay in the queue.
          type: array
          items: {$ref: "#/components/schemas/FindingKind"}

    Feeds:
      description: The state of the threat feeds.
      type: object
      required: [feeds]
      properties:
        feeds:
          description: The feeds, ordered by name and collector.
          type: array
          items: {$ref: "#/components/schemas/Feed"}
        warning:
          description: Says that no living C2 feed is loaded. Omitted if one is.
          type: string

    Feed:
      description: A threat feed of one collector, as the collector last read it.
      type: object
      required: [name, collector, state, entries, customers]
      properties:
        name:
          description: The name of the feed.
          type: string
        collector:
          description: The name of the collector that reads the feed.
          type: string
        role:
          description: The configured role. Omitted for a feed in `collector.seeds`.
          type: string
          enum: [c2, infected, shared]
        downloaded:
          description: True if the feed has a `url`.
          type: boolean
        inbox:
          description: True if the feed is a folder. `newest_entry` is then when its last file arrived.
          type: boolean
        rows:
          description: What became of the rows of a feed with the role `infected`.
          allOf: [{$ref: "#/components/schemas/Rows"}]
        state:
          description: A `stale` feed has had no new entry for 7 days. An `unreadable` feed keeps its previous entries.
          type: string
          enum: [ok, empty, stale, unreadable]
        entries:
          description: The entries that are in full use.
          allOf: [{$ref: "#/components/schemas/RoleCounts"}]
        set_aside:
          description: The number of entries that are skipped or give only hints, for each reason.
          type: object
          additionalProperties: {type: integer}
        newest_entry:
          description: When the feed last added or saw an entry. For a feed without dates, when its file changed. Omitted for an empty feed.
          type: string
          format: date-time
        problem:
          description: Why the file cannot be read.
          type: string
        customers:
          description: The number of hosts on the infected list with a finding that rests on a feed of this name.
          type: integer

    Rows:
      description: The rows of a feed's files. Each row is in one count.
      type: object
      required: [feed, files, bad_files, named, not_customer, no_holder, too_old, repeated, invalid, no_room]
      properties:
        feed:
          description: The name of the feed.
          type: string
        files:
          description: The files that were read.
          type: integer
        bad_files:
          description: The files that cannot be read or are not understood, in whole or in part.
          type: integer
        unread:
          description: The newest 16 of these files, the newest first.
          type: array
          items:
            type: object
            required: [file, arrived, problem]
            properties:
              file:
                description: The path in the feed's folder. A part that has an address or a subscriber's name is withheld.
                type: string
              arrived:
                description: When the file last changed.
                type: string
                format: date-time
              problem:
                description: Why it was not read.
                type: string
        named:
          description: Rows that name a subscriber.
          type: integer
        not_customer:
          description: Rows about an outside address.
          type: integer
        no_holder:
          description: Rows about a customer address that no single subscriber is known for.
          type: integer
        too_old:
          description: Rows that are older than 7 days, or than the holders that are kept.
          type: integer
        repeated:
          description: Rows that equal another one.
          type: integer
        invalid:
          description: Rows that cannot be read.
          type: integer
        no_room:
          description: Rows whose customers exceed the limit.
          type: integer
        skipped:
          description: Rows that accuse nobody, by their type. `ordinary-mail` counts the mails without a report, and `own-notice` the rows that FlowHound wrote.
          type: object
          additionalProperties: {type: integer}
        issues:
          description: The Unix times at which the newest reports about bots begin.
          type: array
          items: {type: integer}

    Scoreboard:
      description: The findings of FlowHound against outside reports.
      type: object
      required: [rows]
      properties:
        end:
          description: The end of both periods. Omitted before the first epoch.
          type: string
          format: date-time
        rows:
          description: For each period, the family `all` and then the largest family first.
          type: array
          items: {$ref: "#/components/schemas/ScoreboardRow"}
        tickets:
          description: The outcomes of tickets in each period. Omitted unless `flowhound report` has run on this node.
          type: array
          items: {$ref: "#/components/schemas/TicketOutcomes"}

    ScoreboardRow:
      description: The infected customers of one family in one period.
      type: object
      required: [days, family, reported_only, found_only, both]
      properties:
        family:
          description: The malware family, or `all`, `unknown`, or `other` for those beyond the largest 20.
          type: string
        days:
          description: The length of the period, 7 or 30.
          type: integer
        reported_only:
          description: Customers that only reports have. This includes those that were found through their own report.
          type: integer
        found_only:
          description: Customers that only FlowHound has found.
          type: integer
        both:
          description: Customers that both have.
          type: integer
        hours_earlier:
          description: The median time from the first finding to the first reported row. Negative if the row was earlier, and omitted if `both` is 0.
          type: number

    RoleCounts:
      description: Numbers of feed entries by role.
      type: object
      required: [c2, infected, shared, none]
      properties:
        c2:
          description: C2 servers.
          type: integer
        infected:
          description: Infected hosts.
          type: integer
        shared:
          description: Shared servers and networks.
          type: integer
        none:
          description: Entries without a role.
          type: integer

    Seeds:
      description: The hosts in feeds, from all sources.
      type: object
      required: [seeds]
      properties:
        seeds:
          description: One entry for each combination of host, source, feed and port.
          type: array
          items: {$ref: "#/components/schemas/Seed"}

    Seed:
      description: A host in a feed.
      type: object
      required: [pseudonym, source, in_graph]
      properties:
        pseudonym:
          description: The pseudonym of the host.
          type: string
        source:
          description: The name of the collector that read the feed, `api`, or `case N` for a server that the verdict on case N confirms.
          type: string
        feed:
          description: The name of the feed.
          type: string
        role:
          description: Whether the feed names the host as a C2 server or as infected.
          type: string
          enum: [c2, infected]
        port:
          description: The port of the C2 server.
          type: integer
          minimum: 0
          maximum: 65535
        family:
          description: The malware family from the feed.
          type: string
        doubt:
          description: Why the entry gives only hints, such as `offline` or `shared-server`. Omitted if it can put a host on the infected list.
          type: string
        until:
          description: When the entry ends, or has ended. An entry that is `outdated` and still has its role convicts the flows from before this time.
          type: string
          format: date-time
        in_graph:
          description: True if the host is in the graph of the latest epoch.
          type: boolean

    SeedsRequest:
      description: The hosts to add or remove.
      type: object
      required: [hosts]
      properties:
        hosts:
          description: The pseudonyms of the hosts.
          type: array
          items: {type: string}
          minItems: 1
      additionalProperties: false

    Suspects:
      description: The suspects and groups of the latest epoch.
      type: object
      required: [epoch, total, left_out, suspects, clusters]
      properties:
        epoch:
          description: The latest epoch.
          allOf: [{$ref: "#/components/schemas/Epoch"}]
        total:
          description: The number of suspects, regardless of `top`.
          type: integer
        left_out:
          description: The number of suspects that were omitted because of `detector.max_suspects`.
          type: integer
        suspects:
          description: The suspects, highest `gain` first.
          type: array
          items: {$ref: "#/components/schemas/Suspect"}
        clusters:
          description: The groups, ordered by confidence and then by significance.
          type: array
          items: {$ref: "#/components/schemas/Cluster"}

    Suspect:
      description: A host that is a member of a group, or a feed match.
      type: object
      required: [pseudonym, gain, score, bot_score, client_rank, server_rank, cluster, case, partners, seed, evidence]
      properties:
        pseudonym:
          description: The pseudonym of the host.
          type: string
        gain:
          description: The significance of the host's most significant group, or 0.
          type: number
        score:
          description: The same as `gain`. It is not the bot score.
          deprecated: true
          type: number
        bot_score:
          description: The bot score.
          type: integer
          minimum: 0
          maximum: 100
        client_rank:
          description: The PageRank as a client, as a multiple of the average.
          type: number
        server_rank:
          description: The PageRank as a server, as a multiple of the average.
          type: number
        cluster:
          description: The `id` of the host's group, or 0.
          type: integer
        case:
          description: The case number of that group, or 0.
          type: integer
          format: int64
        partners:
          description: The number of hosts in that group that this host has a link with.
          type: integer
        seed:
          description: True if the host is a feed match.
          type: boolean
        since:
          description: The time when the host joined the case.
          type: string
          format: date-time
        evidence:
          description: The evidence, as sentences.
          type: array
          items: {type: string}
          nullable: true

    Cluster:
      description: A group in one epoch.
      allOf:
        - {$ref: "#/components/schemas/Group"}
        - type: object
          required: [id]
          properties:
            id:
              description: The position among the groups, starting at 1. It can change with each epoch. A feed match outside any group has an empty cluster with `id` 0.
              type: integer

    ScoreLine:
      description: The scores of one host.
      type: object
      required: [pseudonym, client_rank, server_rank, gain, score, bot_score]
      properties:
        pseudonym:
          description: The pseudonym of the host.
          type: string
        client_rank:
          description: The PageRank as a client, as a multiple of the average.
          type: number
        server_rank:
          description: The PageRank as a server, as a multiple of the average.
          type: number
        gain:
          description: The significance of the host's most significant group, or 0.
          type: number
        score:
          description: The same as `gain`. It is not the bot score.
          deprecated: true
          type: number
        bot_score:
          description: The bot score.
          type: integer
          minimum: 0
          maximum: 100

    LinkLine:
      description: One directed link.
      type: object
      required: [from, to, port, proto, flows, bytes, last_slice, answered]
      properties:
        from:
          description: The pseudonym of the sender.
          type: string
        to:
          description: The pseudonym of the receiver.
          type: string
        port:
          description: The server port of the latest contact.
          type: integer
          minimum: 0
          maximum: 65535
        proto:
          description: The IP protocol of the latest contact.
          type: integer
          minimum: 0
          maximum: 255
        flows:
          description: The number of flows in both directions.
          type: integer
          format: int64
        bytes:
          description: The number of bytes in both directions.
          type: integer
          format: int64
        last_slice:
          description: The number of the slice with the latest contact.
          type: integer
          format: int64
        answered:
          description: True if the server replied, or if the flow data cannot show replies.
          type: boolean

    Missing:
      description: The last line of an incomplete download. The status code is still 200.
      type: object
      required: [missing]
      properties:
        missing:
          description: The detectors that did not respond. The hosts and links that they hold are missing from the download.
          type: array
          items: {type: string}

    Problems:
      type: object
      required: [problems]
      properties:
        problems:
          type: array
          description: Faults, then missing set-up, then decisions. Empty if there is nothing to do.
          items: {$ref: "#/components/schemas/Problem"}
        console: {type: string, description: "The console's URL, without a final slash."}
        notified_cases:
          type: array
          description: The open cases that are left out, because all their notices have been sent.
          items: {type: integer}

    Problem:
      type: object
      required: [level, topic, title, text]
      properties:
        level:
          type: string
          enum: [fault, setup, decision]
          description: Whether something does not work, is not set up yet, or waits for a person.
        topic: {type: string, description: "One word, such as `flows`, `accounting`, `feeds` or `notices`. Releases may add topics."}
        title: {type: string, description: "What to do, in a few words."}
        text: {type: string, description: "The cause, for people. Its wording may change, and it may be empty."}
        command: {type: string, description: The shell command that mends it on this node.}
        page: {type: string, description: "The console's page for it, relative to `console`."}
        action: {type: string, description: "What to do on that page, as the label of a button."}
        server: {type: string, description: The pseudonym of the server that a decision is about. The title may have it too.}

    Status:
      description: The status of a node.
      type: object
      required: [version, ready, notices, roles]
      properties:
        version:
          description: The FlowHound version.
          type: string
        ready:
          description: True if `/readyz` returns 200.
          type: boolean
        reason:
          description: The reason why the node is not ready.
          type: string
        notices:
          description: Warnings that do not affect readiness.
          type: array
          items: {type: string}
        roles:
          description: The components that run on this node.
          allOf: [{$ref: "#/components/schemas/Roles"}]
        spool:
          description: The spool. Only present on a node that runs `flowhound collector`.
          allOf: [{$ref: "#/components/schemas/Spool"}]

    Roles:
      description: The components of a node.
      type: object
      properties:
        collector:
          description: The collector, if it runs on this node.
          allOf: [{$ref: "#/components/schemas/CollectorStatus"}]
        detector:
          description: The detector, if it runs on this node.
          allOf: [{$ref: "#/components/schemas/DetectorStatus"}]

    CollectorStatus:
      description: The status of a collector. A flush is one write of collected contacts to the contact log.
      type: object
      required: [name, incarnation, flush, ended, generation, workers, exporters, seeds, packets, records, queued_flushes, queued_contacts, log_failing_seconds, customer_prefixes, probes_dropped, no_customer_share]
      properties:
        accounting:
          description: The table of subscribers. Missing without subscribers and CGNAT port blocks.
          type: object
          required: [leases, problem]
          properties:
            leases:
              description: The number of leases in memory.
              type: integer
            problem:
              description: Why the table is falling behind, such as silent accounting. Empty if it is not.
              type: string
            last_record: {type: string, format: date-time, description: When RADIUS accounting was last accepted.}
            refused: {type: integer, description: The number of RADIUS packets that were refused since the start.}
        rate_history:
          description: The flow rate of all exporters since the collector's start, for at most a day. Missing until it is measured.
          type: object
          required: [step_seconds, rates]
          properties:
            step_seconds: {type: number, description: The length of a step. It grows to 30 minutes.}
            rates: {type: array, items: {type: number}, description: "The mean flow records per second in each of up to 48 steps, oldest first."}
        name:
          description: The name of the collector.
          type: string
        incarnation:
          description: The start time, in Unix milliseconds.
          type: integer
          format: int64
        flush:
          description: The number of the latest committed flush.
          type: integer
          format: int64
        ended:
          description: The latest slice that the collector has completed.
          type: integer
          format: int64
        generation:
          description: The key generation for new pseudonyms.
          type: integer
        workers:
          description: The number of decoding workers.
          type: integer
        exporters:
          description: The number of known exporters.
          type: integer
        seeds:
          description: The number of hosts from this collector's feeds.
          type: integer
        packets:
          description: The number of export packets received.
          type: integer
          format: int64
        records:
          description: The number of flow records decoded.
          type: integer
          format: int64
        queued_flushes:
          description: The number of flushes that are waiting for the contact log.
          type: integer
        queued_contacts:
          description: The number of contacts in these flushes.
          type: integer
        log_failing_seconds:
          description: How long the contact log has been unreachable, or 0.
          type: number
        customer_prefixes:
          description: The number of customer prefixes.
          type: integer
        probes_dropped:
          description: The number of flow records that were dropped as scan probes or replies to probes.
          type: integer
          format: int64
        no_customer_share:
          description: The fraction of recent flow records with no customer at either end.
          type: number

    DetectorStatus:
      description: The status of a detector.
      type: object
      required: [ready, slice_seconds, window_seconds, damping, closed, hosts, links, contacts, late_contacts, missing_messages, window_incomplete, window_limited, window_held_seconds, window_visits_seconds, position, lag, collectors, seeds, epoch, gap_batches, positions]
      properties:
        ready:
          description: True if the detector has replayed the contact log and its results are current.
          type: boolean
        reason:
          description: The reason why the detector is not ready.
          type: string
        slice_seconds:
          description: The configured slice length.
          type: number
        window_seconds:
          description: The configured window length.
          type: number
        damping:
          description: The PageRank damping factor.
          type: number
        closed:
          description: The number of the latest completed slice.
          type: integer
          format: int64
        hosts:
          description: The number of hosts in this detector's graph.
          type: integer
          format: int64
        links:
          description: The number of links in this detector's graph.
          type: integer
          format: int64
        contacts:
          description: The number of contacts read from the contact log.
          type: integer
          format: int64
        late_contacts:
          description: The number of contacts that arrived after the end of their slice.
          type: integer
          format: int64
        missing_messages:
          description: The number of messages that the contact log dropped before the detector read them.
          type: integer
          format: int64
        window_incomplete:
          description: True if traffic is missing from the window.
          type: boolean
        window_limited:
          description: True if traffic is missing because the graph reached its size limit.
          type: boolean
        window_held_seconds:
          description: The time span that the graph currently holds.
          type: number
        window_visits_seconds:
          description: Equals window_held_seconds.
          deprecated: true
          type: number
        position:
          description: The read position in the contact log.
          type: integer
          format: int64
        lag:
          description: The number of unread messages in the contact log.
          type: integer
          format: int64
        collectors:
          description: The collectors that write to the contact log.
          type: array
          items: {$ref: "#/components/schemas/CollectorProgress"}
          nullable: true
        seeds:
          description: The number of entries in `/api/v1/seeds`.
          type: integer
        epoch:
          description: The latest epoch. Null until the first epoch has finished.
          type: object
          allOf: [{$ref: "#/components/schemas/Epoch"}]
          nullable: true
        gap_batches:
          description: The name of `missing_messages` in release 0.1.0.
          type: integer
          format: int64
        positions:
          description: The form of `position` in release 0.1.0. The only key is `log`.
          type: object
          additionalProperties: {type: integer, format: int64}

    CollectorProgress:
      description: The progress of a collector, as seen by a detector.
      type: object
      required: [name, ended, left_out, incarnation, flush, wrong_clock]
      properties:
        name:
          description: The name of the collector.
          type: string
        ended:
          description: The latest slice that the collector has completed, by its own clock.
          type: integer
          format: int64
        left_out:
          description: True if epochs do not wait for this collector.
          type: boolean
        incarnation:
          description: The start time of the collector, in Unix milliseconds.
          type: integer
          format: int64
        flush:
          description: The number of flushes since that start.
          type: integer
          format: int64
        wrong_clock:
          description: True if the collector's clock disagrees with the contact log. Its contacts are still used.
          type: boolean
        silent_since:
          description: Present while an exporter of this collector is silent. The time of the last flow records from the exporter that stopped most recently.
          type: string
          format: date-time

    Spool:
      description: The local queue of a collector that forwards contacts to a remote contact log.
      type: object
      required: [remote_up, waiting_messages, lag_seconds, lost_flushes]
      properties:
        remote_up:
          description: True if the remote log accepts messages.
          type: boolean
        reason:
          description: The reason why the remote log does not accept messages.
          type: string
        waiting_messages:
          description: The number of messages that have not been forwarded.
          type: integer
          format: int64
        lag_seconds:
          description: The age of the oldest waiting message.
          type: number
        lost_flushes:
          description: The number of flushes that were dropped before forwarding, since the process started.
          type: integer
          format: int64

    Exporter:
      description: A flow exporter.
      type: object
      required: [name, configured, versions, rate, packets, records, nat_events, untimed, options, dropped, held, lost, arrived, reordered, duplicates, resets, sequence_forks, templates, template_changes, template_contests, sampling, clock_skew, last_seen_seconds, reverse_share, spoofed]
      properties:
        name:
          description: The configured name, or else the IP address.
          type: string
        configured:
          description: True if the exporter is in `collector.exporters`.
          type: boolean
        problem:
          description: The reason why the exporter delivers no usable data.
          type: string
        advice:
          description: The suggested fix.
          type: string
        notes:
          description: How the sampling rate and the exported directions affect detection.
          type: array
          items: {type: string}
        versions:
          description: "The export protocols: 5 and 9 for NetFlow, 10 for IPFIX, 105 for sFlow v5."
          type: array
          items: {type: integer}
        rate:
          description: The recent number of flow records per second.
          type: number
        packets:
          description: The number of accepted packets.
          type: integer
          format: int64
        records:
          description: The number of decoded flow records.
          type: integer
          format: int64
        nat_events:
          description: The number of NAT event records.
          type: integer
          format: int64
        untimed:
          description: The number of flow records without timestamps.
          type: integer
          format: int64
        options:
          description: The number of options data records.
          type: integer
          format: int64
        dropped:
          description: The number of packet parts that were dropped, for any reason.
          type: integer
          format: int64
        held:
          description: The number of data sets that are waiting for their template.
          type: integer
          format: int64
        lost:
          description: The loss, estimated from sequence numbers. The unit is flow records for NetFlow v5 and IPFIX, and packets for NetFlow v9 and sFlow.
          type: integer
          format: int64
        arrived:
          description: The amount received, in the same unit as `lost`.
          type: integer
          format: int64
        reordered:
          description: The number of packets that arrived out of order.
          type: integer
          format: int64
        duplicates:
          description: The number of duplicate packets.
          type: integer
          format: int64
        resets:
          description: The number of sequence number resets.
          type: integer
          format: int64
        sequence_forks:
          description: The number of returns to an earlier sequence. This suggests spoofed packets, or two exporters with the same source IP.
          type: integer
          format: int64
        templates:
          description: The number of known templates.
          type: integer
        template_changes:
          description: The number of times that a template changed.
          type: integer
          format: int64
        template_contests:
          description: The number of conflicting templates in packets outside the exporter's sequence.
          type: integer
          format: int64
        sampling:
          description: The sampling rate of the latest records, as N in 1:N.
          type: integer
          format: int64
        clock_skew:
          description: The number of seconds that the exporter's clock is ahead.
          type: number
        time_fault:
          description: Why the times of the exporter's recent flow records are not trusted, so that they are no evidence flows. Absent if they are trusted.
          type: string
          enum: [no_times, queued, router_step, too_far, flow_times, own_clock]
        last_seen_seconds:
          description: The time since the latest packet. Null if no packet was received.
          type: number
          nullable: true
        reverse_share:
          description: The fraction of recent TCP flows whose reverse direction is also exported to this collector. Null until enough flows were seen.
          type: number
          nullable: true
        subscriber_coverage:
          description: The fraction of recent flows sent by customers whose subscriber is known. Absent without `collector.subscribers`, and until enough flows were seen.
          type: number
        one_direction:
          description: The only direction that is exported. Set if `reverse_share` is below 0.2, or by the exporter's setting `directions`. `outbound` is traffic from customers.
          type: string
          enum: [outbound, inbound, unknown]
        tcp_flags:
          description: The packets of a flow that its TCP flags cover, as set or learnt. Absent while unknown.
          type: string
          enum: [all, first, none]
        icmp_types:
          description: Whether ICMP records have the message type, as set or learnt. Absent while unknown.
          type: string
          enum: [all, none]
        spoofed:
          description: The number of flow records that were dropped because they entered on an uplink with a customer's source address.
          type: integer
          format: int64
        proposed_uplinks:
          description: The interfaces that seem to lead to the Internet, by SNMP index. Absent if the exporter has the setting `uplinks`.
          type: array
          items:
            type: integer
            format: int64
        weaknesses:
          description: What the exporter's records cannot prove. `advice` and `notes` repeat the texts.
          type: array
          items:
            $ref: "#/components/schemas/Weakness"

    Weakness:
      description: Something that an exporter's records cannot prove.
      type: object
      required: [kind, says, cost, fix, accepted]
      properties:
        kind:
          description: The kind of weakness.
          type: string
          enum: [no_tcp_flags, first_packet_tcp_flags, no_icmp_types, unstated_sampling, one_direction, spoofed_sources]
        says:
          description: What is wrong.
          type: string
        cost:
          description: Which bots are missed, or who may be accused.
          type: string
        fix:
          description: The setting that mends it.
          type: string
        accepted:
          description: Whether the exporter's settings state the weakness, so that it raises no alert.
          type: boolean

    RefusedExporter:
      description: A source whose packets the collector refuses.
      type: object
      required: [name, packets, last_seen_seconds]
      properties:
        name:
          description: The source IP.
          type: string
        packets:
          description: The number of consecutive packets that were refused for the same reason.
          type: integer
          format: int64
        last_seen_seconds:
          description: The time since the latest refused packet.
          type: number

    Members:
      description: The detectors of the ring.
      type: object
      required: [members]
      properties:
        members:
          description: The detectors, sorted by name. Empty if `detector.listen` is not set.
          type: array
          items: {$ref: "#/components/schemas/Member"}

    Member:
      description: A detector of the ring.
      type: object
      required: [name, address, shards, hosts, slice, heard, reaches]
      properties:
        name:
          description: The name of the detector.
          type: string
        address:
          description: The address and port at which other detectors connect to it.
          type: string
        shards:
          description: The number of shards that it owned in the latest epoch.
          type: integer
        hosts:
          description: The number of hosts that it owned in the latest epoch.
          type: integer
        slice:
          description: The latest slice that it has analysed.
          type: integer
          format: int64
        heard:
          description: The time of its latest heartbeat. The value is `0001-01-01T00:00:00Z` if it sends no heartbeats.
          type: string
          format: date-time
        reaches:
          description: The detectors that it can reach. Null or empty if there are none.
          type: array
          items: {type: string}
          nullable: true
        missed:
          description: The time since when the detector has been missing from the ring.
          type: string
          format: date-time
        why:
          description: The reason why the detector is missing, and the suggested fix.
          type: string

    Login:
      description: A login and its role.
      type: object
      required: [name, role, reveal]
      properties:
        name:
          description: The login name, which is recorded as the author of verdicts. Empty if there is no login.
          type: string
        role:
          description: The role.
          type: string
          enum: [read, triage, admin, support]
        reveal:
          description: True if the login may use `/api/v1/lookup` and `/api/v1/reveal` on this node.
          type: boolean
        why_no_reveal:
          description: Why it may not, as text.
          type: string

    LookupRequest:
      description: A search for an address or a subscriber.
      type: object
      required: [search, reason]
      properties:
        search:
          description: An IP address, a prefix of up to 65,536 hosts, or a subscriber's name. For the public address of a CGNAT, write `ADDRESS:PORT`.
          type: string
        partial:
          description: Also find a customer of whom only a ticket is left. If no name equals `search`, find those that contain it, in any case. That needs at least 4 characters.
          type: boolean
        time:
          description: When the subscriber held the address. The default is now.
          type: string
          format: date-time
        reason:
          description: Why you need the answer, for the audit file. One line without an address or a subscriber's name.
          type: string
          maxLength: 200

    Lookup:
      description: The result of a search.
      type: object
      required: [result, says, hosts]
      properties:
        result:
          description: |
            The outcome.

            - `found`: The detector knows some of the hosts, or with `partial`, one has a ticket.
            - `clean`: A prefix has traffic, but no host with a finding or a case.
            - `no_traffic`: The window has no traffic of the hosts.
            - `outside`: The address is not a customer's.
            - `unknown_name`: No subscriber has this name.
            - `uncertain`: Customers share the address, or two subscribers fit the time.
            - `unchecked`: This node runs no detector, so only the pseudonyms are known.
            - `similar`: With `partial`, up to 5 names contain the text. `hosts` has them, ordered by name.
            - `too_many`: With `partial`, more names contain the text. `hosts` is empty.
          type: string
          enum: [found, clean, no_traffic, outside, unknown_name, uncertain, unchecked, similar, too_many]
        says:
          description: The outcome, as text.
          type: string
        hosts:
          description: The hosts, highest bot score first. After a key rotation, a host can have two pseudonyms. For a prefix, only the hosts with a finding or a case are returned.
          type: array
          items: {$ref: "#/components/schemas/Match"}

    Match:
      description: A host that a search stands for.
      type: object
      required: [pseudonym, known, bot_score, list]
      properties:
        pseudonym:
          description: The pseudonym, for `/api/v1/hosts/{pseudonym}`.
          type: string
        address:
          description: The IP address or IPv6 prefix. Missing in a search by name.
          type: string
        subscriber:
          description: The name, if the pseudonym is a subscriber's.
          type: string
        known:
          description: True if the detector knows the host.
          type: boolean
        bot_score:
          description: The bot score, from 0 to 100.
          type: integer
        list:
          description: "`infected`, `watch`, or empty."
          type: string
        tenure:
          description: When the subscriber held the address or port. Only for the holder of an address.
          allOf: [{$ref: "#/components/schemas/Tenure"}]

    Tenure:
      description: When a subscriber held an address or port.
      type: object
      required: [attribution]
      properties:
        session:
          description: The Acct-Session-Id.
          type: string
        attribution:
          description: "`confirmed` if records prove the holder at the time of the search."
          type: string
          enum: [confirmed, unconfirmed]
        from:
          description: The start. Missing for a static line without one.
          type: string
          format: date-time
        until:
          description: The end, or with `last_record` the latest end. Missing while the subscriber seems to have the address still.
          type: string
          format: date-time
        last_record:
          description: The last record of the session or lease. Missing if a record proves its end.
          type: string
          format: date-time

    RevealRequest:
      description: A request for addresses. Set one of `pseudonym`, `case`, `pseudonyms` and `tickets`.
      type: object
      required: [reason]
      properties:
        pseudonym:
          description: The host to reveal.
          type: string
        case:
          description: The case whose present and former servers or victims to reveal.
          type: integer
        pseudonyms:
          description: The hosts to reveal.
          type: array
          maxItems: 1000
          items: {type: string}
        tickets:
          description: The pseudonyms of tickets. Their customers are revealed with the flows of the tickets' findings. A pseudonym without a ticket is left out.
          type: array
          maxItems: 1000
          items: {type: string}
        reason:
          description: Why you need the answer, for the audit file. One line without an address or a subscriber's name.
          type: string
          maxLength: 200

    Revealed:
      description: Hosts with their addresses.
      type: object
      required: [hosts]
      properties:
        hosts:
          description: The hosts that the key file can reveal.
          type: array
          items: {$ref: "#/components/schemas/RevealedHost"}
        warning:
          description: Why `asn_database` could not be read. Hosts may then lack `asn` and `owner`.
          type: string

    RevealedHost:
      description: A host with its address.
      type: object
      required: [pseudonym]
      properties:
        pseudonym:
          description: The pseudonym.
          type: string
        address:
          description: The IP address or IPv6 prefix. For a subscriber, an address that it holds now, if any.
          type: string
        subscriber:
          description: The name, if the pseudonym is a subscriber's.
          type: string
        outside:
          description: True if the address is public and no customer's. Absent if no customers are known.
          type: boolean
        asn:
          description: The number of the address's autonomous system, from `asn_database`. Absent for a customer.
          type: integer
          format: int64
        owner:
          description: The organisation that owns the autonomous system, from `asn_database`. Absent for a customer.
          type: string
        flows:
          description: The evidence flows of the host's findings.
          type: array
          items: {$ref: "#/components/schemas/RevealedFlow"}
        notice:
          description: For a ticket that waits, the event that the customer gets once its findings are released, in the format `flowhound`.
          type: object
          additionalProperties: true
        cleanup_note:
          description: The note of the host's latest cleanup. Only a request with `pseudonym` returns it. It is untrusted text.
          type: string
        listings:
          description: The entries in this collector's threat feeds that contain the address.
          type: array
          items: {$ref: "#/components/schemas/Listing"}
        services:
          description: For a feed match, the services on which other hosts connect to it.
          type: array
          items: {$ref: "#/components/schemas/Service"}
        cleanup_notes:
          description: The notes of all its remembered cleanups, the latest first. Only for the field `pseudonym`.
          type: array
          items: {$ref: "#/components/schemas/CleanupNote"}
        tenure:
          description: Since when a subscriber has `address`. Only for the field `pseudonym`.
          allOf: [{$ref: "#/components/schemas/Tenure"}]
        advice:
          description: The text of its newest notice, as the first output got it. Missing for a notice of release 0.7.0 or older. Only for the field `pseudonym`.
          allOf: [{$ref: "#/components/schemas/Advice"}]

    CleanupNote:
      description: The note of a cleanup.
      type: object
      required: [time, text]
      properties:
        time:
          description: The time of the cleanup.
          type: string
          format: date-time
        text:
          description: The note. A customer may have written it.
          type: string

    Advice:
      description: The text of a notice for the subscriber.
      type: object
      required: [text, devices]
      properties:
        time:
          description: When the notice was made. Omitted if no notice has this text.
          type: string
          format: date-time
        text:
          description: The whole text, as in an event's `subscriber_text`.
          type: string
        devices:
          description: Its parts by device.
          type: array
          items: {$ref: "#/components/schemas/DeviceAdvice"}

    DeviceAdvice:
      description: What a notice says of one device.
      type: object
      required: [kinds, activity, steps]
      properties:
        kinds:
          description: The kinds of the findings that point to the device.
          type: array
          items: {type: string}
        activity:
          description: What it did.
          type: string
        reported:
          description: What an abuse report calls it.
          type: string
        guess:
          description: Which device it probably is.
          type: string
        steps:
          description: What the subscriber should do.
          type: array
          items: {type: string}

    RevealedFlow:
      description: An evidence flow with its source.
      type: object
      required: [kind, flow, address]
      properties:
        kind:
          description: The kind of the finding.
          type: string
        address:
          description: The IP address or IPv6 prefix that sent the flow.
          type: string
        public_address:
          description: The flow's address outside a CGNAT.
          type: string
        subscriber:
          description: The subscriber who held the address at that time.
          type: string
        session:
          description: The ID of its accounting session.
          type: string
        attribution:
          description: Whether the flow is the subscriber's. If it is `disputed`, the flow may be somebody else's and names nobody.
          type: string
          enum: [confirmed, unconfirmed, disputed]
        victim:
          description: The address of the host that the finding's case attacks. For a subscriber without a known address, its name.
          type: string
        flow: {$ref: "#/components/schemas/Flow"}

    Listing:
      description: An entry of a threat feed.
      type: object
      required: [feed, entry]
      properties:
        feed:
          description: The name of the feed.
          type: string
        entry:
          description: The entry's address or network.
          type: string
        port:
          description: The entry's port.
          type: integer
        family:
          description: The malware family that the feed names.
          type: string
        since:
          description: When the feed added the host.
          type: string
          format: date-time
        set_aside:
          description: Why the entry gives only hints, such as `offline` or `shared-server`.
          type: string

    Names:
      description: The hosts that need new pseudonyms after a key rotation.
      type: object
      required: [hosts]
      properties:
        hosts:
          description: The pseudonyms of hosts that are or were in a case or on a list. Also includes feed matches and the beacon servers of the baseline.
          type: array
          items: {type: string}

    NamesRequest:
      description: The new pseudonyms after a key rotation.
      type: object
      required: [now]
      properties:
        now:
          description: A map from old to new pseudonyms, with at most 32,768 entries. Each new pseudonym must have a later key generation.
          type: object
          additionalProperties: {type: string}

    NamesResult:
      description: The result of reporting new pseudonyms.
      type: object
      required: [hosts]
      properties:
        hosts:
          description: The number of entries in the request.
          type: integer

    LeagueRequest:
      description: The result of a league round.
      type: object
      required: [at_ms, groups]
      properties:
        at_ms:
          description: The end of the round, in Unix milliseconds.
          type: integer
          format: int64
        groups:
          description: The groups that contain your customers. All groups together can have at most 65,536 entries in `hosts`.
          type: array
          items: {$ref: "#/components/schemas/LeagueGroup"}

    LeagueGroup:
      description: A group that several operators found together.
      type: object
      required: [hosts, customers, operators, all, links, expected, gain, words]
      properties:
        hosts:
          description: Your customers, followed by their outside peers.
          type: array
          items: {$ref: "#/components/schemas/LeagueHost"}
        customers:
          description: The number of your customers in `hosts`, at least 1.
          type: integer
        operators:
          description: The number of operators with customers in the group.
          type: integer
        all:
          description: The number of hosts in the group, across all operators.
          type: integer
        links:
          description: The number of links between these hosts.
          type: integer
        expected:
          description: The number of links expected by chance.
          type: number
        gain:
          description: The significance, greater than 0.
          type: number
        words:
          description: The contribution of each other operator, at most 64 entries.
          type: array
          items: {$ref: "#/components/schemas/LeagueContribution"}

    LeagueHost:
      description: A host in a league group.
      type: object
      required: [pseudonym, shard]
      properties:
        pseudonym:
          description: The pseudonym of the host.
          type: string
        shard:
          description: The shard of the host.
          type: integer
          minimum: 0
          maximum: 255

    LeagueContribution:
      description: How much a group depends on the data of one other operator.
      type: object
      required: [operator, there, alone]
      properties:
        operator:
          description: The name of the operator.
          type: string
        there:
          description: True if most of the group is also found without this operator's data.
          type: boolean
        alone:
          description: The number of your customers that are in the group only because of this operator's data.
          type: integer

    LeagueResult:
      description: The result of reporting a league round.
      type: object
      required: [groups]
      properties:
        groups:
          description: The number of groups in the request.
          type: integer
