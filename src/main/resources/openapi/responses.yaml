# The schemas of request and response bodies.

Error:
  description: Problem details (RFC 9457).
  type: object
  required: [type, title, status, detail]
  properties:
    type: { type: string }
    title: { type: string }
    status: { type: integer, format: int64 }
    detail: { type: string }
    reasons: { type: array, items: { type: string }, description: Why the node is not ready or not live. }
    reason:
      type: string
      description: >-
        Why a trigger was not confirmed (unavailable, undecided, not-eligible or draining), or why a run's output is missing
        (unknown-run or no-output).
    permanent: { type: boolean, description: "With no-output, whether the output no longer exists, or never did." }
    explanation: { type: string, description: "With no-output, the part of detail that gives the cause." }
    remainingWaitMs:
      type: integer
      format: int64
      description: How much longer a trigger with calledMsAgo waits on this node for a lock store.

Health:
  type: object
  required: [status]
  properties:
    status: { type: string, description: live or ready. }

TriggerRequest:
  type: object
  properties:
    id: { type: string, description: Overrides the query parameter. }
    source: { type: string, description: Names the caller in events. }
    by: { type: string, description: The user to record with the run. A proxy's login and the query parameter take precedence. }
    onlyInvalid: { type: boolean, description: Rebuild only the invalid Magento indexes of the job's group. Sent by reindex. }
    calledMsAgo:
      type: integer
      format: int64
      minimum: 0
      maximum: 86400000
      description: >-
        Sent by trigger --slot. The trigger waits for a lock store, and is decided as of the time of the call.
        Repeat the request with the same id and the new age to learn the decision.

TriggerResult:
  type: object
  required: [triggerId]
  properties:
    triggerId: { type: string }
    decision:
      $ref: "#/components/schemas/Event"
      description: Present if it was requested.

PauseRequest:
  type: object
  properties:
    for: { type: string, description: A duration such as 30m. The default is 1h and the maximum is 7d. }
    forMs: { type: integer, format: int64, description: The same in milliseconds; takes precedence. }
    reason: { type: string, description: At most 200 characters. }
    keepLonger: { type: boolean, description: Whether a longer pause stays as it is. }

PauseResult:
  type: object
  required: [indexer, paused, missedAt]
  properties:
    message: { type: string, description: The result as the command prints it. Its wording can change. }
    wasPaused: { type: boolean, description: Whether the job was paused before this request. }
    indexer: { type: string }
    paused: { oneOf: [{ $ref: "#/components/schemas/Pause" }, { type: "null" }] }
    missedAt:
      type: [string, "null"]
      format: date-time
      description: When a pause first dropped a trigger since the job's last run started.

Pause:
  type: object
  required: [by, reason, since, remainingMs]
  properties:
    by: { type: string }
    reason: { type: string }
    since: { type: [string, "null"], format: date-time }
    remainingMs: { type: integer, format: int64 }

SilenceRequest:
  type: object
  required: [for]
  properties:
    for: { type: string, description: "A duration such as 2h, from 1s to 30d." }
    reason: { type: string, description: At most 200 characters. }

Silence:
  type: object
  description: All fields are null without a silence.
  required: [silencedUntil, silencedBy, silenceReason]
  properties:
    silencedUntil: { type: [string, "null"], format: date-time }
    silencedBy: { type: [string, "null"], description: "USER@NODE for a command, a proxy's user, or http:ADDRESS." }
    silenceReason: { type: [string, "null"] }

SilenceResult:
  type: object
  allOf:
    - $ref: "#/components/schemas/Silence"
  required: [subject]
  properties:
    subject: { type: string }

Cancellation:
  type: object
  required: [indexer, stoppedOn, droppedTrigger, droppedRetry, stillHeld]
  properties:
    indexer: { type: string }
    message: { type: string, description: The result as the command prints it. Its wording can change. }
    stoppedOn: { type: [string, "null"], description: The node whose run is being stopped; null if there was no run. }
    droppedTrigger: { type: boolean, description: Whether a pending run was dropped. }
    droppedRetry: { type: boolean, description: Whether a pending retry was dropped. }
    stillHeld:
      type: boolean
      description: "Whether something other than the job's own run keeps the lock, such as a deployment."

Revocation:
  type: object
  required: [indexer, revoked, by, holder, remainingMs, free]
  properties:
    indexer: { type: string }
    revoked: { type: boolean, description: False if the lock was already free or revoked. }
    by: { type: [string, "null"] }
    holder: { type: [string, "null"] }
    remainingMs: { type: [integer, "null"], format: int64 }
    free: { type: boolean }

History:
  type: object
  required: [complete, events]
  properties:
    complete: { type: boolean, description: "False if events may be missing, for example while Redis is down." }
    completeSince: { type: string, format: date-time, description: "In an incomplete answer, the time from which nothing is missing, if there is one." }
    partial: { type: string, description: "Why the answer is incomplete, and what to do." }
    events: { type: array, items: { $ref: "#/components/schemas/Event" } }
    next: { type: string, description: Pass as `until` to read the next page. }

RunList:
  type: object
  required: [complete, runs, dropped]
  properties:
    complete: { type: boolean, description: False if runs of the period may be missing. }
    completeSince: { type: string, format: date-time, description: "In an incomplete answer, the time from which no run is missing, if there is one." }
    partial: { type: string, description: Why the answer is incomplete. }
    runs: { type: array, items: { $ref: "#/components/schemas/ListedRun" }, description: Newest first. }
    dropped: { type: array, items: { $ref: "#/components/schemas/DroppedRun" }, description: Newest first. }

ListedRun:
  description: As a line of `runs --json`. The fields of the end are absent until it is recorded.
  type: object
  required: [runId, indexer, node, startedAt, repeatedBy, state, kind, scope, source, triggerId, slot, by, cancelled, cancelledBy]
  properties:
    runId: { type: string }
    indexer: { type: string }
    node: { type: string }
    startedAt: { type: string, format: date-time }
    endedAt: { type: string, format: date-time }
    outcome: { type: string, description: As in the released event. }
    detail: { type: [string, "null"] }
    exitCode: { type: [integer, "null"], format: int64 }
    durationMs: { type: integer, format: int64 }
    outputTail: { type: [string, "null"], description: Requires the token. Null once the run's events are trimmed. }
    repeatedBy: { type: [string, "null"], description: The node that repeated the run after a takeover or handoff. }
    state: { type: string, description: "ended, running, lost (no end was recorded) or unknown." }
    kind: { type: string, description: "job, exec or hold." }
    scope: { type: [string, "null"], description: As in events. }
    source: { type: string }
    triggerId: { type: [string, "null"], description: "The slot, for a scheduled run." }
    slot: { type: [string, "null"], description: The slot of an exec. }
    by: { type: [string, "null"], description: The user who triggered the run. }
    cancelled: { type: boolean }
    cancelledBy: { type: [string, "null"] }

DroppedRun:
  description: A trigger or an exec --slot that a pause has dropped.
  type: object
  required: [at, source, triggerId, pausedBy, pauseReason]
  properties:
    at: { type: string, format: date-time }
    source: { type: string }
    triggerId: { type: [string, "null"] }
    pausedBy: { type: [string, "null"] }
    pauseReason: { type: [string, "null"] }

RunEvents:
  type: object
  required: [events]
  properties:
    events: { type: array, items: { $ref: "#/components/schemas/Event" }, description: Newest first. }

OutputChunk:
  type: object
  required: [node, text]
  properties:
    node: { type: string, description: The node that ran the job; empty if unknown. }
    text: { type: string }
    next: { type: integer, format: int64, description: Pass as `offset` in the next request. Absent in the last chunk. }
    partial: { type: string, description: Why the chunks are not the whole output. Absent if they are. }

Output:
  description: Empty if the run is unknown.
  type: object
  properties:
    from: { type: integer, format: int64 }
    next: { type: integer, format: int64, description: Pass as `after` in the next request. }
    text: { type: string }
    unfinished: { type: string, description: What a running command has printed after its last newline. }
    silentMs: { type: [integer, "null"], format: int64, description: The time since the last output. }
    errorLine: { type: string, description: "With after=0, the last line that names an error, or else the last line." }

LastRun:
  type: object
  required: [runId, node, fence, triggerId, source, attempt, startedAt, outcome, detail, endedAt, failures,
    failingSince, error, failingNode, failingRun]
  properties:
    runId: { type: string }
    node: { type: [string, "null"] }
    fence: { type: integer, format: int64 }
    triggerId: { type: [string, "null"] }
    source: { type: string }
    scope:
      type: string
      description: >-
        Present if the run is no job's result: several for an exec of several jobs or a group, and all for exec --all.
    attempt: { type: integer, format: int64 }
    startedAt: { type: [string, "null"], format: date-time }
    outcome: { type: [string, "null"], description: Null while the run is in progress or if its node died. }
    detail: { type: [string, "null"] }
    endedAt: { type: [string, "null"], format: date-time }
    durationMs: { type: [integer, "null"], format: int64, description: As in the released event. Null if unknown. }
    failures: { type: integer, format: int64, description: The number of consecutive failures. }
    failingSince: { type: [string, "null"], format: date-time }
    error: { type: [string, "null"], description: The output line that explains the failure. Requires the token. }
    failingNode: { type: [string, "null"] }
    failingRun: { type: [string, "null"] }

PendingTrigger:
  type: object
  required: [triggerId, source, since]
  properties:
    triggerId: { type: [string, "null"] }
    source: { type: string }
    since: { type: [string, "null"], format: date-time }

LockState:
  type: object
  required: [held]
  properties:
    held: { type: [boolean, "null"], description: Null if the state is unknown. }
    error: { type: string, description: Why the state is unknown. }
    holder: { type: [string, "null"] }
    holderOwner: { type: [string, "null"] }
    remainingMs: { type: [integer, "null"], format: int64 }
    intoRunMs: { type: [integer, "null"], format: int64 }
    fence: { type: [integer, "null"], format: int64 }
    lastRun: { oneOf: [{ $ref: "#/components/schemas/LastRun" }, { type: "null" }] }
    lastDetail: { type: [string, "null"] }
    retryPending: { type: boolean }
    paused: { oneOf: [{ $ref: "#/components/schemas/Pause" }, { type: "null" }] }
    ageMs: { type: [integer, "null"], format: int64, description: The time since the lock was read. }

JobInfo:
  type: object
  required: [indexer, reindexes, nextScheduledAt]
  properties:
    indexer: { type: string }
    reindexes: { type: array, items: { type: string } }
    timetable: { type: [string, "null"], description: When the job runs or is expected to. Its wording can change. }
    nextScheduledAt: { type: [string, "null"], format: date-time }
    nextExpectedAt: { type: [string, "null"], format: date-time, description: The next time of expectSchedule. The status also considers expectEvery. }
    enabled: { type: boolean, description: A disabled job has no next times. }
    description: { type: [string, "null"], description: Plain text. }
    backlog: { type: integer, format: int64, description: Unprocessed entries in the Magento changelog. }
    backlogEstimateMs: { type: integer, format: int64, description: The time that the backlog will take. Present while slices complete. }
    backlogFaults: { type: array, items: { type: string } }
    magentoLock: { type: string, description: "index or view: another process holds that application lock of Magento." }

LocalJob:
  type: object
  allOf:
    - $ref: "#/components/schemas/JobInfo"
  required: [state]
  properties:
    state:
      type: string
      description: >-
        idle, racing, running, stopping or unknown, on this node only. See /api/status for the job's health.
    waiting:
      oneOf: [{ type: [integer, "null"] }, { $ref: "#/components/schemas/PendingTrigger" }]
      description: >-
        The number of undecided triggers on this node. /api/indexers/{indexer} replaces it with the fleet's pending
        trigger if a lock store responds.
    draining: { type: boolean }
    runId: { type: string }
    fence: { type: [integer, "null"], format: int64 }
    triggerId: { type: [string, "null"] }
    remainingMs: { type: [integer, "null"], format: int64 }

LocalJobs:
  type: object
  required: [node, indexers]
  properties:
    node: { type: string }
    indexers: { type: array, items: { $ref: "#/components/schemas/LocalJob" } }

JobDetails:
  type: object
  allOf:
    - $ref: "#/components/schemas/LocalJob"
    - $ref: "#/components/schemas/LockState"
  required: [node]
  properties:
    node: { type: string }
    done: { type: boolean, description: "Whether the run for `triggerId` has completed with any outcome, or was cancelled." }
    skipped: { type: boolean, description: "Whether `triggerId` was skipped during another trigger's run. `done` then refers to that run." }
    waitedForLastRun: { type: boolean, description: "Whether `triggerId` was still waiting for a run when `lastRun` started." }
    cancelledBy: { type: [string, "null"], description: "The operator who cancelled the trigger `triggerId`." }

Status:
  type: object
  required: [node, at, source, partial, configuration, problems, missing, stores, indexers, programs, nodes, gone,
    nodeNotes]
  properties:
    node: { type: string }
    source:
      type: string
      description: stores, or node if no lock store responds or is configured, so that this is only the node's own view.
    partial: { type: [string, "null"], description: Why the report is incomplete. }
    programs: { type: array, items: { $ref: "#/components/schemas/ProgramLock" } }
    deploymentWaitingOn: { type: [string, "null"], description: The server on which a deployment waits for running jobs. }
    nodeNotes: { type: array, items: { type: string }, description: "What `nodes` leaves out, as text for people." }
    at: { type: string, format: date-time }
    configuration: { type: string, description: The hash of this node's configuration. }
    problems: { type: array, items: { $ref: "#/components/schemas/Problem" } }
    silences: { type: array, items: { $ref: "#/components/schemas/SilenceResult" }, description: The silences in force. }
    missing:
      type: array
      items: { type: string }
      description: The sources that could not be read. Their state is unknown.
    stores: { type: array, items: { $ref: "#/components/schemas/StoreStatus" } }
    indexers: { type: array, items: { $ref: "#/components/schemas/JobStatus" } }
    nodes: { type: [array, "null"], items: { $ref: "#/components/schemas/NodeStatus" } }
    gone:
      type: [object, "null"]
      additionalProperties: { type: string, format: date-time }
      description: When each missing node was last seen.

Problem:
  type: object
  allOf:
    - $ref: "#/components/schemas/Silence"
  required: [kind, severity, subject, since, summary, remedy, output, failures, quiet, runId, expiresAt]
  properties:
    kind:
      type: string
      description: >-
        For example failing, hung, overdue, blocked, missed-run, interrupted, killed-children, unexpected-output,
        exec-failed, overlap, node-crashed,
        node-gone, too-few-nodes, no-nodes, store-down, config-mismatch, notify-failed, ping-failed or magento-cron.
    minNodes: { type: integer, description: "For too-few-nodes, the setting that is not met." }
    severity: { type: string, description: warning or critical. }
    subject:
      type: string
      description: "The name of the job, lock, node or store; deployment for exec --all; fleet for too-few-nodes."
    since: { type: [string, "null"], format: date-time }
    summary: { type: string }
    remedy: { type: string }
    output: { type: [string, "null"], description: Requires the token. }
    failures: { type: integer, format: int64 }
    quiet: { type: boolean, description: "Displayed, but causes no notification." }
    runId: { type: [string, "null"], description: The failed run that the problem is about. }
    expiresAt:
      type: [string, "null"]
      format: date-time
      description: When the problem stops being listed even if it still exists.

StoreStatus:
  type: object
  required: [store, required, up, error]
  properties:
    store: { type: string }
    required: { type: boolean }
    up: { type: boolean }
    error: { type: [string, "null"] }

NodeStatus:
  type: object
  required: [node, version, configuration, same, differs, otherShop, seenAt]
  properties:
    node: { type: string }
    version: { type: string }
    configuration: { type: string }
    same: { type: boolean, description: Whether its configuration equals that of the responding node. }
    differs: { type: boolean, description: Whether its configuration is known to be different. }
    otherShop: { type: boolean, description: Whether it uses a different MySQL database. }
    seenAt: { type: string, format: date-time }

JobStatus:
  type: object
  allOf:
    - $ref: "#/components/schemas/JobInfo"
    - $ref: "#/components/schemas/LockState"
  required: [state, stopping, waiting, stores, renewedMsAgo, alive, usualMs, lastRunKind, blockedBy, skipped24h]
  properties:
    state: { type: string, description: "running, waiting, paused, failing, idle or unknown." }
    stopping: { type: boolean, description: A cancelled or stopped run still holds the lock. }
    maintenanceSession:
      type: [integer, "null"]
      format: int64
      description: The MySQL session whose table maintenance, such as OPTIMIZE, keeps a stopped run's lock held.
    waiting: { oneOf: [{ $ref: "#/components/schemas/PendingTrigger" }, { type: "null" }] }
    stores: { type: object, additionalProperties: { $ref: "#/components/schemas/LockState" } }
    renewedMsAgo: { type: [integer, "null"], format: int64 }
    alive: { type: [boolean, "null"] }
    usualMs: { type: [integer, "null"], format: int64 }
    lastRunKind: { type: [string, "null"], description: "job, exec or hold." }
    blockedBy:
      type: [string, "null"]
      description: >-
        What holds the job's lock or delays its pending run, as text for people. Null during the job's own run, and if
        nothing is known.
    startable: { type: boolean, description: False if no live node may run the job. A trigger is then refused. }
    skipped24h: { type: [integer, "null"], format: int64, description: Skipped triggers on all nodes. Requires Redis. }
    backlogCapped: { type: boolean, description: Whether there are more entries than `backlog` counts. }
    removed: { type: boolean, description: Present and true if the job is running but not configured on this node. }
    command: { type: string, description: Requires the token. Absent for a removed job. }
    commandLine: { type: string, description: The same as command but quoted as for a shell. }

Locks:
  type: object
  required: [node, at, stores, nodes, warnings, locks, groups, programs]
  properties:
    node: { type: string }
    at: { type: string, format: date-time }
    stores: { type: array, items: { $ref: "#/components/schemas/StoreConnection" } }
    nodes: { type: array, items: { $ref: "#/components/schemas/NodePresence" } }
    warnings: { type: array, items: { type: string } }
    locks: { type: array, items: { $ref: "#/components/schemas/JobLock" } }
    groups: { type: array, items: { $ref: "#/components/schemas/GroupLock" } }
    programs: { type: array, items: { $ref: "#/components/schemas/ProgramLock" } }

StoreConnection:
  type: object
  required: [store, required, answers, since, error]
  properties:
    store: { type: string }
    required: { type: boolean }
    answers: { type: boolean }
    since: { type: [string, "null"], format: date-time }
    error: { type: [string, "null"] }

NodePresence:
  type: object
  required: [node]
  properties:
    node: { type: string }
    goneSince: { type: string, format: date-time }

JobLock:
  type: object
  allOf:
    - $ref: "#/components/schemas/LockState"
  required: [indexer]
  properties:
    indexer: { type: string }
    waiting: { oneOf: [{ $ref: "#/components/schemas/PendingTrigger" }, { type: "null" }] }
    restartWaitMs: { type: [integer, "null"], format: int64, description: The time until a restarted lock store grants this lock. }

GroupLock:
  type: object
  allOf:
    - $ref: "#/components/schemas/LockState"
  required: [group]
  properties:
    group: { type: string }
    waiting: { oneOf: [{ $ref: "#/components/schemas/PendingTrigger" }, { type: "null" }] }

ProgramLock:
  description: A lock that a program holds through the local socket.
  type: object
  allOf:
    - $ref: "#/components/schemas/LockState"
  required: [lock, program]
  properties:
    lock: { type: string }
    program: { type: string }

Overview:
  type: object
  required: [node, at, complete, partial, hoursFrom, until, indexers]
  properties:
    node: { type: string }
    at: { type: string, format: date-time }
    user: { type: [string, "null"], description: The user that a proxy has named in Coordinator-User. }
    complete: { type: boolean }
    partial: { type: array, items: { type: string } }
    hoursFrom: { type: string, format: date-time }
    until: { type: string, format: date-time }
    indexers: { type: array, items: { $ref: "#/components/schemas/JobOverview" } }

Schedule:
  type: object
  required: [cron, zone]
  properties:
    cron: { type: string }
    zone: { type: string }

JobOverview:
  type: object
  required: [indexer, groups, whenBusy, ttlMs, heartbeatMs, minIntervalMs, tooLongMs, usualMs, runs, events, skips,
    lastSkip]
  properties:
    indexer: { type: string }
    groups: { type: array, items: { type: string } }
    removed:
      type: boolean
      description: >-
        Present and true if the job is running but not configured on this node. Only its groups, ttlMs and heartbeatMs are its
        own settings then, and they are empty or 0 if unknown.
    whenBusy: { type: string }
    schedule: { oneOf: [{ $ref: "#/components/schemas/Schedule" }, { type: "null" }] }
    expectSchedule: { oneOf: [{ $ref: "#/components/schemas/Schedule" }, { type: "null" }] }
    schedules: { type: array, items: { $ref: "#/components/schemas/Schedule" } }
    expectSchedules: { type: array, items: { $ref: "#/components/schemas/Schedule" } }
    timetable: { type: [string, "null"], description: When the job runs or is expected to. Its wording can change. }
    nextScheduledAt: { type: [string, "null"], format: date-time }
    nextExpectedAt: { type: [string, "null"], format: date-time, description: The next time of expectSchedule. }
    enabled: { type: boolean, description: A disabled job has no next times. }
    description: { type: [string, "null"], description: Plain text. }
    firstDueAt:
      type: [string, "null"]
      format: date-time
      description: The first time after `dueAfter` at which the current schedule, expectSchedule or expectEvery calls for a run.
    expectEveryMs: { type: [integer, "null"], format: int64 }
    after: { type: array, items: { type: string } }
    timeoutMs: { type: integer, format: int64 }
    ttlMs: { type: integer, format: int64 }
    heartbeatMs: { type: integer, format: int64 }
    minIntervalMs: { type: integer, format: int64 }
    tooLongMs:
      type: [integer, "null"]
      format: int64
      description: "The job's hungAfter, or its automatic value according to `events`. Null: never."
    usualMs: { type: [integer, "null"], format: int64 }
    runs: { type: array, items: { $ref: "#/components/schemas/RunSummary" } }
    events: { type: array, items: { $ref: "#/components/schemas/Event" } }
    skips:
      type: array
      items: { type: integer, format: int64 }
      description: "Skips per hour, starting at `hoursFrom`."
    lastSkip: { oneOf: [{ $ref: "#/components/schemas/Event" }, { type: "null" }] }

RunSummary:
  description: The fields of a run's lock-won and released events. Runs with a scope are left out.
  type: object
  required: [runId, node, startedAt]
  properties:
    runId: { type: string }
    node: { type: string }
    startedAt: { type: string, format: date-time }
    endedAt: { type: string, format: date-time }
    reason: { type: string }
    source: { type: string }
    triggerId: { type: string }
    fence: { type: integer, format: int64 }
    stores: { type: array, items: { type: string } }
    ttlMs: { type: integer, format: int64 }
    attempt: { type: integer, format: int64 }
    previousRunId: { type: string }
    previousNode: { type: string }
    outcome:
      type: string
      description: "As in released, or abandoned if a later run began and this one reported no end."
    exitCode: { type: integer, format: int64 }
    durationMs: { type: integer, format: int64 }
    detail: { type: string }
