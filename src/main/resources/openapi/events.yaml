# The schemas of events. Values such as reasons are not enums, because later versions add to them.

Event:
  description: Later versions may add events. Ignore those that you do not know.
  oneOf:
    - $ref: "#/components/schemas/LockWonEvent"
    - $ref: "#/components/schemas/ReleasedEvent"
    - $ref: "#/components/schemas/SkippedEvent"
    - $ref: "#/components/schemas/QueuedEvent"
    - $ref: "#/components/schemas/LockLostEvent"
    - $ref: "#/components/schemas/LockRevokedEvent"
    - $ref: "#/components/schemas/TriggerRejectedEvent"
    - $ref: "#/components/schemas/StoreDownEvent"
    - $ref: "#/components/schemas/StoreUpEvent"
    - $ref: "#/components/schemas/HeartbeatEvent"
    - $ref: "#/components/schemas/GapEvent"
  discriminator:
    propertyName: event
    mapping:
      lock-won: "#/components/schemas/LockWonEvent"
      released: "#/components/schemas/ReleasedEvent"
      skipped: "#/components/schemas/SkippedEvent"
      queued: "#/components/schemas/QueuedEvent"
      lock-lost: "#/components/schemas/LockLostEvent"
      lock-revoked: "#/components/schemas/LockRevokedEvent"
      trigger-rejected: "#/components/schemas/TriggerRejectedEvent"
      store-down: "#/components/schemas/StoreDownEvent"
      store-up: "#/components/schemas/StoreUpEvent"
      heartbeat: "#/components/schemas/HeartbeatEvent"
      gap: "#/components/schemas/GapEvent"

EventHeader:
  type: object
  required: [v, event, indexer, node, at]
  properties:
    v: { type: integer, format: int64, description: Always 1. }
    event: { type: string }
    indexer: { type: [string, "null"] }
    node: { type: string }
    at: { type: string, format: date-time }
    late: { type: boolean, description: Published after a Redis outage. }

RunEventHeader:
  type: object
  allOf:
    - $ref: "#/components/schemas/EventHeader"
  required: [runId, owner, fence, triggerId, source, locks, stores]
  properties:
    runId: { type: string }
    owner: { type: string, description: The value stored in the lock. }
    fence: { type: integer, format: int64, description: "The fencing token, which grows with every run." }
    triggerId: { type: [string, "null"] }
    source: { type: string, description: "The trigger's source, or exec for an exec." }
    scope:
      type: string
      description: >-
        Present if the run is no job's result: several for an exec of several jobs or a group, and all for exec --all.
        `indexer` is then the first of the locks.
    locks: { type: array, items: { type: string } }
    stores: { type: array, items: { type: string } }
    by: { type: string, description: The user who triggered the run. }
    slot: { type: string, description: The slot of an exec --slot. }
    fromRecord: { type: boolean, description: "Rebuilt from the job's record, with fewer details." }

DecisionEventHeader:
  type: object
  allOf:
    - $ref: "#/components/schemas/EventHeader"
  required: [triggerId, source, holder, holderOwner, remainingMs, store]
  properties:
    triggerId: { type: [string, "null"] }
    source: { type: string }
    holder: { type: [string, "null"], description: The node that holds the lock; null for an external program. }
    holderOwner: { type: [string, "null"] }
    remainingMs: { type: [integer, "null"], format: int64 }
    store: { type: [string, "null"] }

LockWonEvent:
  description: "The lock was acquired, and the command is about to start."
  type: object
  allOf:
    - $ref: "#/components/schemas/RunEventHeader"
  required: [event, reason, ttlMs]
  properties:
    event: { type: string, const: lock-won }
    reason:
      type: string
      description: trigger, queued, takeover (the previous run's node died) or handoff (that run was interrupted).
    ttlMs: { type: integer, format: int64 }
    previousRunId: { type: string, description: "For a repeat, the run that is repeated." }
    previousNode: { type: [string, "null"], description: "For a repeat, the node of that run." }
    attempt: { type: integer, format: int64, description: "For a repeat, the number of this attempt." }

ReleasedEvent:
  description: >-
    All of the run's processes have exited, and the lock is free. The event is missing if the node died or could not
    confirm the exit.
  type: object
  allOf:
    - $ref: "#/components/schemas/RunEventHeader"
  required: [event, outcome, detail, exitCode, durationMs, heldMs, outputTail]
  properties:
    event: { type: string, const: released }
    outcome: { type: string, description: "succeeded, failed, timed-out, lock-lost, interrupted or deferred." }
    detail: { type: [string, "null"], description: "For a cancelled run, `revoked by OPERATOR`." }
    exitCode:
      type: [integer, "null"]
      format: int64
      description: Null if there is none, as when a socket client disconnects without unlock.
    durationMs: { type: integer, format: int64 }
    heldMs: { type: integer, format: int64 }
    outputTail:
      type: [string, "null"]
      description: >-
        The last output of an unsuccessful run or exec --capture. An earlier error line is put first. Requires the
        token.
    retryInMs: { type: integer, format: int64, description: The delay before the next attempt. }
    killedChildren: { type: boolean, description: Leftover processes were killed. }
    abandoned: { type: boolean, description: The run was interrupted and is not repeated. }
    indexes:
      type: array
      items: { type: string }
      description: The ids of the Magento indexes that the run changed, even if it then failed. Absent if there are none.
    repaired:
      type: array
      items: { type: string }
      description: The leftovers of an earlier run that were repaired in Magento.

SkippedEvent:
  description: A trigger did not start a run on this node.
  type: object
  allOf:
    - $ref: "#/components/schemas/DecisionEventHeader"
  required: [event, reason, intoRunMs]
  properties:
    event: { type: string, const: skipped }
    reason:
      type: string
      description: held, duplicate, paused, disabled, draining, unavailable, given-up or not-eligible.
    intoRunMs: { type: [integer, "null"], format: int64 }
    pausedBy: { type: string, description: "With `paused`, the operator who paused the job." }
    pauseReason: { type: string }
    waitedMs: { type: integer, format: int64, description: "With `unavailable`, how long the trigger waited for the lock stores since it arrived." }

QueuedEvent:
  description: A trigger is waiting for a later run.
  type: object
  allOf:
    - $ref: "#/components/schemas/DecisionEventHeader"
  required: [event, reason, since]
  properties:
    event: { type: string, const: queued }
    reason:
      type: string
      description: >-
        held, group, deployment, nodes, max-runs, draining, recovery (after a restart, a data loss or an outage of a
        store) or store (the node lacks a lock store, or the job needs MySQL). With recovery, remainingMs is the time
        until a restarted Redis grants locks.
    since:
      type: integer
      format: int64
      description: A completed run with at least this fencing token answers the trigger.

LockLostEvent:
  description: A run lost its lease and is being stopped.
  type: object
  allOf:
    - $ref: "#/components/schemas/RunEventHeader"
  required: [event, cause]
  properties:
    event: { type: string, const: lock-lost }
    cause: { type: string, description: "expired, taken, missing, revoked or stores-silent." }

LockRevokedEvent:
  description: An operator revoked a lock or cancelled a run.
  type: object
  allOf:
    - $ref: "#/components/schemas/EventHeader"
  required: [event, by, holder, holderOwner, remainingMs, free]
  properties:
    event: { type: string, const: lock-revoked }
    by: { type: string }
    holder: { type: [string, "null"] }
    holderOwner: { type: string }
    remainingMs: { type: [integer, "null"], format: int64 }
    free: { type: boolean }

TriggerRejectedEvent:
  description: >-
    A trigger was malformed, named an unknown job, or found 1,000 others awaiting a decision. In the last case, a
    trigger over HTTP gets status 503 instead.
  type: object
  allOf:
    - $ref: "#/components/schemas/EventHeader"
  required: [event, triggerId, source, error]
  properties:
    event: { type: string, const: trigger-rejected }
    triggerId: { type: [string, "null"] }
    source: { type: string }
    error: { type: string }
    unknownIndexer: { type: string, description: "The job name that the node does not know, shortened." }

StoreDownEvent:
  description: A lock store stopped responding to this node.
  type: object
  allOf:
    - $ref: "#/components/schemas/EventHeader"
  required: [event, store, error]
  properties:
    event: { type: string, const: store-down }
    store: { type: string, description: "redis or mysql. With Redlock, redis-1, redis-2 and so on." }
    error: { type: string }

StoreUpEvent:
  description: A lock store is responding again.
  type: object
  allOf:
    - $ref: "#/components/schemas/EventHeader"
  required: [event, store]
  properties:
    event: { type: string, const: store-up }
    store: { type: string, description: As in store-down. }

HeartbeatEvent:
  description: This node renewed a lease. Not stored in the history.
  type: object
  allOf:
    - $ref: "#/components/schemas/RunEventHeader"
  required: [event, remainingMs]
  properties:
    event: { type: string, const: heartbeat }
    remainingMs: { type: integer, format: int64 }

GapEvent:
  description: Events may be missing at this point of the stream. Sent by /api/events only.
  type: object
  allOf:
    - $ref: "#/components/schemas/EventHeader"
  required: [event, reason]
  properties:
    event: { type: string, const: gap }
    reason:
      type: string
      description: >-
        expired: the history may lack events since the subscriber's id. Without Redis, the id is too old or comes from
        another process. unavailable: the subscriber resumed while Redis, or the first server of Redlock, is down. The
        node sends the events that it sees itself, and the history when Redis is back.
