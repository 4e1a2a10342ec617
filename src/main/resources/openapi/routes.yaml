# The routes. OpenApiRoutes adds info.version, and the other files of this directory as components.schemas.
openapi: 3.1.0
info:
  title: indexer-coordinator
  description: >-
    The HTTP API of a node. `indexer` is the name of a job, and fields that end in `Ms` are milliseconds. Later versions
    add fields and values, so ignore those that you do not know. If the node listens on an address other than loopback,
    every route under /api requires the token.
  license: { name: Apache 2.0, identifier: Apache-2.0 }
servers:
  - url: ..
security: [{}, { token: [] }]

paths:
  /api/triggers/{indexer}:
    post:
      operationId: trigger
      summary: Trigger a job
      description: >-
        202 does not mean that the job runs. A paused job, for example, skips the trigger; `decision` shows this.
      parameters:
        - $ref: "#/components/parameters/Job"
        - name: id
          in: query
          schema: { type: string, minLength: 1, maxLength: 128 }
          description: Triggers with the same id share one run. Generated if absent.
        - name: decision
          in: query
          schema: { type: boolean, const: true }
          description: Include the event that answers the trigger.
        - name: by
          in: query
          schema: { type: string }
          description: The user to record with the run, which is not verified. An empty value records the client's address. A proxy's login wins.
      requestBody:
        content:
          application/json: { schema: { $ref: "#/components/schemas/TriggerRequest" } }
      responses:
        "202":
          description: Accepted
          content:
            application/json: { schema: { $ref: "#/components/schemas/TriggerResult" } }
        "400":
          $ref: "#/components/responses/Error"
          description: The id or the body is invalid.
        "404":
          $ref: "#/components/responses/Error"
          description: The job is unknown.
        "503":
          $ref: "#/components/responses/Error"
          description: "The trigger was not confirmed, but the job may still run. Retry with the same id, later or on another node."
        default: { $ref: "#/components/responses/Error" }

  /api/status:
    get:
      operationId: getStatus
      summary: Read the fleet's problems, jobs, nodes and stores
      description: >-
        The report of status --json. A node that cannot evaluate the fleet within 0.4 s returns its previous report.
        `nextExpectedAt` can be in the past. If a job has several schedules, a field that can hold only one has the
        first.
      responses:
        "200":
          description: OK
          content:
            application/json: { schema: { $ref: "#/components/schemas/Status" } }
        default: { $ref: "#/components/responses/Error" }

  /api/events:
    get:
      operationId: streamEvents
      summary: Subscribe to the fleet's events
      description: Server-sent events. The data of each message is one Event as JSON.
      parameters:
        - $ref: "#/components/parameters/JobFilter"
        - name: heartbeats
          in: query
          schema: { type: boolean }
          description: Include this node's heartbeat events.
        - name: Last-Event-ID
          in: header
          schema: { type: string }
          description: "Resume after this event. With Redis, an id is valid on every node."
        - name: lastEventId
          in: query
          schema: { type: string }
          description: "The same, for a client that cannot set headers. Last-Event-ID takes precedence."
      responses:
        "200":
          description: OK
          content:
            text/event-stream:
              schema: { type: string }
              x-data-schema: { $ref: "#/components/schemas/Event" }
        "400":
          $ref: "#/components/responses/Error"
          description: A parameter is invalid.
        "503":
          $ref: "#/components/responses/Error"
          description: The node is stopping or has too many subscribers.
        default: { $ref: "#/components/responses/Error" }

  /api/history:
    get:
      operationId: getHistory
      summary: Read past events, newest first
      description: Events with the source changelog (see magento.watch) are included only if `indexer` names their job.
      parameters:
        - $ref: "#/components/parameters/JobFilter"
        - $ref: "#/components/parameters/Since"
        - name: until
          in: query
          schema: { type: string }
          description: "Like `since`, or the `next` of the previous page."
        - name: limit
          in: query
          schema: { type: integer, minimum: 1, maximum: 1000, default: 100 }
        - name: skips
          in: query
          schema: { type: boolean }
          description: Include skipped and rejected triggers.
      responses:
        "200":
          description: OK
          content:
            application/json: { schema: { $ref: "#/components/schemas/History" } }
        "400":
          $ref: "#/components/responses/Error"
          description: A parameter is invalid.
        default: { $ref: "#/components/responses/Error" }

  /api/indexers:
    get:
      operationId: listJobs
      summary: List the jobs and their state on this node
      responses:
        "200":
          description: OK
          content:
            application/json: { schema: { $ref: "#/components/schemas/LocalJobs" } }
        default: { $ref: "#/components/responses/Error" }

  /api/indexers/{indexer}:
    get:
      operationId: getJob
      summary: Read a job's lock, last run and pause
      parameters:
        - $ref: "#/components/parameters/Job"
        - name: triggerId
          in: query
          schema: { type: string }
          description: Adds `done`, `skipped`, `waitedForLastRun` and `cancelledBy` to the response.
      responses:
        "200":
          description: OK
          content:
            application/json: { schema: { $ref: "#/components/schemas/JobDetails" } }
        "404":
          $ref: "#/components/responses/Error"
          description: The job is unknown.
        default: { $ref: "#/components/responses/Error" }

  /api/pauses/{indexer}:
    put:
      operationId: pause
      summary: Pause a job on all nodes
      security: [{ token: [] }]
      parameters:
        - $ref: "#/components/parameters/Job"
        - $ref: "#/components/parameters/IfPausedSince"
        - name: by
          in: query
          schema: { type: string }
          description: The operator's name, which is not verified. A proxy's login wins.
        - { name: for, in: query, schema: { type: string }, description: A duration such as 8h. A length in the body wins. }
        - { name: reason, in: query, schema: { type: string }, description: The same field in the body wins. }
        - { name: keepLonger, in: query, schema: { type: boolean }, description: The same field in the body wins. }
      requestBody:
        content:
          application/json: { schema: { $ref: "#/components/schemas/PauseRequest" } }
      responses:
        "200":
          description: OK
          content:
            application/json: { schema: { $ref: "#/components/schemas/PauseResult" } }
        "400":
          $ref: "#/components/responses/Error"
          description: The body or the length is invalid, or the only length has a wrong name, such as duration or until.
        "401":
          $ref: "#/components/responses/Error"
          description: The token is missing or wrong.
        "404":
          $ref: "#/components/responses/Error"
          description: The job is unknown.
        "409":
          $ref: "#/components/responses/Error"
          description: The pause is not the one that the request names.
        "503":
          $ref: "#/components/responses/Error"
          description: No lock store responds.
        default: { $ref: "#/components/responses/Error" }
    delete:
      operationId: resume
      summary: Resume a job
      security: [{ token: [] }]
      parameters:
        - $ref: "#/components/parameters/Job"
        - $ref: "#/components/parameters/IfPausedSince"
        - name: reason
          in: query
          schema: { type: string }
          description: Ends the pause only if it has this reason. An empty reason matches a pause without one.
      responses:
        "200":
          description: OK
          content:
            application/json: { schema: { $ref: "#/components/schemas/PauseResult" } }
        "400":
          $ref: "#/components/responses/Error"
          description: A parameter is invalid.
        "401":
          $ref: "#/components/responses/Error"
          description: The token is missing or wrong.
        "404":
          $ref: "#/components/responses/Error"
          description: The job is unknown.
        "409":
          $ref: "#/components/responses/Error"
          description: The pause is not the one that the request names.
        "503":
          $ref: "#/components/responses/Error"
          description: No lock store responds.
        default: { $ref: "#/components/responses/Error" }

  /api/silences/{subject}:
    put:
      operationId: silence
      summary: Mute a subject's problems on all nodes
      description: >-
        Replaces the subject's silence. Its problems stay listed, but are not notified and do not count in
        indexer_problems.
      security: [{ token: [] }]
      parameters:
        - $ref: "#/components/parameters/Subject"
      requestBody:
        required: true
        content:
          application/json: { schema: { $ref: "#/components/schemas/SilenceRequest" } }
      responses:
        "200":
          description: OK
          content:
            application/json: { schema: { $ref: "#/components/schemas/SilenceResult" } }
        "400":
          $ref: "#/components/responses/Error"
          description: The body is invalid.
        "401":
          $ref: "#/components/responses/Error"
          description: The token is missing or wrong.
        "404":
          $ref: "#/components/responses/Error"
          description: The subject is unknown.
        "503":
          $ref: "#/components/responses/Error"
          description: No lock store responds.
        default: { $ref: "#/components/responses/Error" }
    delete:
      operationId: endSilence
      summary: End a subject's silence
      security: [{ token: [] }]
      parameters:
        - $ref: "#/components/parameters/Subject"
      responses:
        "200":
          description: "OK, also if the subject was not silenced."
          content:
            application/json: { schema: { $ref: "#/components/schemas/SilenceResult" } }
        "401":
          $ref: "#/components/responses/Error"
          description: The token is missing or wrong.
        "404":
          $ref: "#/components/responses/Error"
          description: The subject is unknown.
        "503":
          $ref: "#/components/responses/Error"
          description: No lock store responds.
        default: { $ref: "#/components/responses/Error" }

  /api/cancellations/{indexer}:
    post:
      operationId: cancel
      summary: Stop a job's run, and drop its queued trigger and retry
      description: >-
        Responds before the run has stopped. The lock becomes free when the run's processes have exited. Later triggers
        run as usual. Also accepts a removed job that is still running.
      security: [{ token: [] }]
      parameters:
        - $ref: "#/components/parameters/Job"
        - $ref: "#/components/parameters/IfRun"
        - name: by
          in: query
          schema: { type: string }
          description: The operator's name, which is not verified. A proxy's login wins.
      responses:
        "200":
          description: "OK, also if there was nothing to cancel."
          content:
            application/json: { schema: { $ref: "#/components/schemas/Cancellation" } }
        "401":
          $ref: "#/components/responses/Error"
          description: The token is missing or wrong.
        "404":
          $ref: "#/components/responses/Error"
          description: The job is unknown.
        "409":
          $ref: "#/components/responses/Error"
          description: The run is not the one that the request names.
        "503":
          $ref: "#/components/responses/Error"
          description: "No lock store responds, or the lock keeps changing hands."
        default: { $ref: "#/components/responses/Error" }

  /api/locks:
    get:
      operationId: listLocks
      summary: List the locks of jobs, groups and programs
      responses:
        "200":
          description: OK
          content:
            application/json: { schema: { $ref: "#/components/schemas/Locks" } }
        default: { $ref: "#/components/responses/Error" }

  /api/locks/{indexer}:
    delete:
      operationId: revokeLock
      summary: Revoke a job's lock and stop its run
      description: Acts like release --force. Also accepts a removed job that is still running.
      security: [{ token: [] }]
      parameters:
        - $ref: "#/components/parameters/Job"
        - $ref: "#/components/parameters/IfRun"
        - name: now
          in: query
          schema: { type: boolean }
          description: Free the lock at once instead of when its holder has stopped. Runs may then overlap.
      responses:
        "200":
          description: OK
          content:
            application/json: { schema: { $ref: "#/components/schemas/Revocation" } }
        "401":
          $ref: "#/components/responses/Error"
          description: The token is missing or wrong.
        "404":
          $ref: "#/components/responses/Error"
          description: The job is unknown.
        "409":
          $ref: "#/components/responses/Error"
          description: "The holder changed, and nothing was revoked."
        "503":
          $ref: "#/components/responses/Error"
          description: "No lock store responds, or none has confirmed the change. The lock may or may not be revoked."
        default: { $ref: "#/components/responses/Error" }

  /api/runs:
    get:
      operationId: listRuns
      summary: List a job's runs, including its last 400 results of any age
      parameters:
        - name: indexer
          in: query
          required: true
          schema: { type: string }
        - $ref: "#/components/parameters/Since"
      responses:
        "200":
          description: OK
          content:
            application/json: { schema: { $ref: "#/components/schemas/RunList" } }
        "400":
          $ref: "#/components/responses/Error"
          description: A parameter is missing or invalid.
        default: { $ref: "#/components/responses/Error" }

  /api/runs/{runId}:
    get:
      operationId: getRun
      summary: Read a run's events
      parameters:
        - name: runId
          in: path
          required: true
          schema: { type: string }
        - name: indexer
          in: query
          required: true
          schema: { type: string }
      responses:
        "200":
          description: OK
          content:
            application/json: { schema: { $ref: "#/components/schemas/RunEvents" } }
        "400":
          $ref: "#/components/responses/Error"
          description: A parameter is missing or invalid.
        "401":
          $ref: "#/components/responses/Error"
          description: The token is missing or wrong.
        "404":
          $ref: "#/components/responses/Error"
          description: No source knows the run.
        default: { $ref: "#/components/responses/Error" }

  /api/runs/{runId}/full-output:
    get:
      operationId: getFullOutput
      summary: Read one chunk of a run's full output
      security: [{ token: [] }]
      parameters:
        - name: runId
          in: path
          required: true
          schema: { type: string }
        - name: indexer
          in: query
          required: true
          schema: { type: string }
        - name: offset
          in: query
          schema: { type: integer, format: int64, minimum: 0, default: 0 }
          description: The previous chunk's `next`.
      responses:
        "200":
          description: OK
          content:
            application/json: { schema: { $ref: "#/components/schemas/OutputChunk" } }
        "400":
          $ref: "#/components/responses/Error"
          description: A parameter is missing or invalid.
        "401":
          $ref: "#/components/responses/Error"
          description: The token is missing or wrong.
        "404":
          $ref: "#/components/responses/Error"
          description: The output is unavailable, and `detail` says why.
        default: { $ref: "#/components/responses/Error" }

  /api/runs/{runId}/output:
    get:
      operationId: getOutput
      summary: Read the last 64 KiB of a run's output
      security: [{ token: [] }]
      parameters:
        - name: runId
          in: path
          required: true
          schema: { type: string }
        - name: indexer
          in: query
          schema: { type: string }
          description: Required for a run that is no longer in its node's memory.
        - name: after
          in: query
          schema: { type: integer, minimum: 0 }
          description: "Return the output after this many lines, as JSON."
      responses:
        "200":
          description: OK
          content:
            text/plain: { schema: { type: string } }
            application/json: { schema: { $ref: "#/components/schemas/Output" } }
        "401":
          $ref: "#/components/responses/Error"
          description: The token is missing or wrong.
        "404":
          $ref: "#/components/responses/Error"
          description: No output is stored for the run.
        default: { $ref: "#/components/responses/Error" }

  /api/overview:
    get:
      operationId: getOverview
      summary: Read each job's runs and skips of the last 24 hours
      parameters:
        - name: dueAfter
          in: query
          schema: { type: string }
          description: The start for `firstDueAt`, as a time or a duration before now. The default is now.
      responses:
        "200":
          description: OK
          content:
            application/json: { schema: { $ref: "#/components/schemas/Overview" } }
        default: { $ref: "#/components/responses/Error" }

  /api/contention:
    get:
      operationId: getContention
      summary: Analyze skipped triggers
      description: The report of contention --json.
      parameters:
        - $ref: "#/components/parameters/JobFilter"
        - $ref: "#/components/parameters/Since"
      responses:
        "200":
          description: OK
          content:
            application/json: { schema: { $ref: "#/components/schemas/Contention" } }
        "400":
          $ref: "#/components/responses/Error"
          description: A parameter is invalid.
        "404":
          $ref: "#/components/responses/Error"
          description: The job is unknown.
        default: { $ref: "#/components/responses/Error" }

  /api/openapi.json:
    get:
      operationId: getOpenApi
      summary: Read this document
      responses:
        "200":
          description: OK
          content:
            application/json: { schema: { type: object } }
        default: { $ref: "#/components/responses/Error" }

  /health/live:
    get:
      operationId: checkLive
      summary: Check that the process needs no restart
      responses:
        "200":
          description: OK
          content:
            application/json: { schema: { $ref: "#/components/schemas/Health" } }
        "503":
          $ref: "#/components/responses/Error"
          description: An event loop has ended, or the scheduler has not completed a tick for a minute.
        default: { $ref: "#/components/responses/Error" }
    head:
      operationId: checkLiveWithoutBody
      summary: The same check without a response body
      responses:
        "200": { description: OK }
        "503": { description: The node is not live. }
    options:
      operationId: checkLiveWithOptions
      summary: The same check with HAProxy's default method
      responses:
        "200": { description: OK }
        "503": { description: The node is not live. }

  /health/ready:
    get:
      operationId: checkReady
      summary: Check that the node can run jobs
      responses:
        "200":
          description: OK
          content:
            application/json: { schema: { $ref: "#/components/schemas/Health" } }
        "503":
          $ref: "#/components/responses/Error"
          description: The node is not ready.
        default: { $ref: "#/components/responses/Error" }
    head:
      operationId: checkReadyWithoutBody
      summary: The same check without a response body
      responses:
        "200": { description: OK }
        "503": { description: The node is not ready. }
    options:
      operationId: checkReadyWithOptions
      summary: The same check with HAProxy's default method
      responses:
        "200": { description: OK }
        "503": { description: The node is not ready. }

  /metrics:
    get:
      operationId: getMetrics
      summary: Read the Prometheus metrics
      responses:
        "200":
          description: OK
          content:
            text/plain: { schema: { type: string } }
        default: { $ref: "#/components/responses/Error" }

  /:
    get:
      operationId: getDashboard
      summary: Load the dashboard
      responses:
        "200":
          description: OK
          content:
            text/html: { schema: { type: string } }
        "304": { description: The ETag matches. }
        default: { $ref: "#/components/responses/Error" }

  /dashboard/{file}:
    get:
      operationId: getDashboardFile
      summary: Load a file of the dashboard
      parameters:
        - name: file
          in: path
          required: true
          schema: { type: string }
      responses:
        "200":
          description: OK
          content:
            text/javascript: { schema: { type: string } }
            text/css: { schema: { type: string } }
            image/svg+xml: { schema: { type: string } }
        "304": { description: The ETag matches. }
        "404":
          $ref: "#/components/responses/Error"
          description: The file does not exist.
        default: { $ref: "#/components/responses/Error" }

components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
      description: >-
        The setting http.token, or the file http-token in the node's state directory. With the token, a proxy can name
        its user in the header Coordinator-User. Such a request needs the host of http.publicUrl, and its origin
        unless the method is GET, HEAD or OPTIONS.
  parameters:
    Subject:
      name: subject
      in: path
      required: true
      schema: { type: string }
      description: "A job, a node, a lock store, deployment, fleet, or the subject of a listed problem."
    Job: { name: indexer, in: path, required: true, schema: { type: string } }
    IfRun:
      name: ifRun
      in: query
      schema: { type: string }
      description: Act only if this run holds the job's lock. Pass its id or `holderOwner`, or an empty value for a free lock.
    IfPausedSince:
      name: ifPausedSince
      in: query
      schema: { type: string }
      description: Act only if the job's `paused.since` has this value. Pass an empty value for a job that is not paused.
    JobFilter: { name: indexer, in: query, schema: { type: string }, description: Only this job. }
    Since:
      name: since
      in: query
      schema: { type: string }
      description: A duration such as 24h, or a time such as 2026-11-30T16:05:00Z.
  responses:
    Error:
      description: The request failed, and `detail` explains why.
      content:
        application/problem+json: { schema: { $ref: "#/components/schemas/Error" } }
