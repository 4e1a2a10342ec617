# A single node without a lock store. To join a fleet, use the fleet's configuration instead.
redis: { topology: none }
http: { port: 0 }
jobs:
  report:
    command: [] # The application's handler does the work.
