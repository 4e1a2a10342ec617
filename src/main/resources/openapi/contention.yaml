# The schemas of GET /api/contention.

Contention:
  type: object
  required: [since, until, complete, partial, indexers]
  properties:
    since: { type: string, format: date-time }
    until: { type: string, format: date-time }
    complete: { type: boolean }
    partial: { type: array, items: { type: string }, description: Why the report is incomplete. }
    indexers: { type: array, items: { $ref: "#/components/schemas/JobContention" } }

TriggerCounts:
  type: object
  required: [tries, won, skipped, queued, share]
  properties:
    tries: { type: integer, format: int64 }
    won: { type: integer, format: int64 }
    skipped: { type: integer, format: int64 }
    queued: { type: integer, format: int64 }
    share: { type: [number, "null"], description: The fraction of tries that were skipped. }

JobContention:
  type: object
  allOf:
    - $ref: "#/components/schemas/TriggerCounts"
  required: [indexer, wonAfterWaiting, reasons, hosts, waits, perHour, intervalMs, runs, intoRun, verdicts, lastSkips]
  properties:
    indexer: { type: string }
    skippedWithoutNode:
      type: integer
      format: int64
      description: The part of `skipped` that `hosts` and `waits` omit, because it was counted only for the job.
    wonAfterWaiting: { type: integer, format: int64 }
    reasons: { type: object, additionalProperties: { type: integer, format: int64 } }
    hosts: { type: array, items: { $ref: "#/components/schemas/NodeContention" } }
    waits: { type: array, items: { $ref: "#/components/schemas/SkipCount" } }
    perHour: { type: array, items: { $ref: "#/components/schemas/HourCount" } }
    intervalMs: { type: [integer, "null"], format: int64 }
    runs: { $ref: "#/components/schemas/RunStatistics" }
    intoRun: { oneOf: [{ $ref: "#/components/schemas/SkipTiming" }, { type: "null" }] }
    verdicts: { type: array, items: { $ref: "#/components/schemas/Verdict" } }
    lastSkips: { type: array, items: { $ref: "#/components/schemas/Event" } }
    skipPeriods:
      type: array
      items: { $ref: "#/components/schemas/SkipPeriod" }
      description: Newest first. Each reason has at most 50 periods in a report on one job, and otherwise 3.
    skipPeriodsOmitted: { type: integer, format: int64, description: The number of periods beyond that limit. }
    skipPeriodsCompleteSince:
      type: [string, "null"]
      format: date-time
      description: Earlier periods may be missing or approximate. Null if any may be missing, as without Redis.

SkipPeriod:
  description: A period in which triggers started no run. Brief waits and triggers that another node ran are omitted.
  type: object
  required: [reason, queued, from, to, triggers, approximate]
  properties:
    reason:
      type: string
      description: The reason of the `skipped` or `queued` events, or `foreign-holder`, `holder-vanished` or `revoked`.
    queued: { type: boolean, description: Whether the triggers waited instead of being skipped. }
    from: { type: string, format: date-time, description: The first trigger. }
    to: { type: string, format: date-time, description: "The last trigger, or the start of the run that ended the wait." }
    triggers: { type: integer, format: int64, description: A trigger that several nodes received counts once. }
    approximate:
      type: boolean
      description: Only hourly counts remain, so `from` and `to` are outer bounds and `triggers` is a minimum.

NodeContention:
  type: object
  allOf:
    - $ref: "#/components/schemas/TriggerCounts"
  required: [node]
  properties:
    node: { type: string }

SkipCount:
  type: object
  required: [node, holder, reason, count]
  properties:
    node: { type: string }
    holder: { type: [string, "null"] }
    reason: { type: string }
    count: { type: integer, format: int64 }

HourCount:
  type: object
  required: [hour, won, skipped]
  properties:
    hour: { type: string, format: date-time }
    won: { type: integer, format: int64 }
    skipped: { type: integer, format: int64 }

RunStatistics:
  type: object
  required: [count, typicalMs, longestMs, takenOver, lost, outcomes]
  properties:
    count: { type: integer, format: int64 }
    typicalMs: { type: [integer, "null"], format: int64 }
    longestMs: { type: [integer, "null"], format: int64 }
    takenOver: { type: integer, format: int64 }
    lost: { type: integer, format: int64 }
    outcomes: { type: object, additionalProperties: { type: integer, format: int64 } }

SkipTiming:
  description: How far into the holder's run triggers were skipped.
  type: object
  required: [count, early, late, p10Ms, p50Ms, p90Ms, maxMs, histogram]
  properties:
    count: { type: integer, format: int64 }
    early: { type: integer, format: int64 }
    late: { type: integer, format: int64 }
    p10Ms: { type: integer, format: int64 }
    p50Ms: { type: integer, format: int64 }
    p90Ms: { type: integer, format: int64 }
    maxMs: { type: integer, format: int64 }
    histogram: { type: array, items: { $ref: "#/components/schemas/Bucket" } }

Bucket:
  type: object
  required: [fromMs, toMs, count]
  properties:
    fromMs: { type: integer, format: int64 }
    toMs: { type: [integer, "null"], format: int64 }
    count: { type: integer, format: int64 }

Verdict:
  type: object
  required: [kind, level, node, intervalMs, text]
  properties:
    kind: { type: string }
    level: { type: string }
    node: { type: [string, "null"] }
    intervalMs: { type: [integer, "null"], format: int64 }
    text: { type: string }
