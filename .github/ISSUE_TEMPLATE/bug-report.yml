name: Bug report
description: Report behavior that differs from the documentation or from what you expected.
body:
  - type: input
    id: version
    attributes:
      label: Version
      description: The output of `indexer-coordinator --version`.
    validations:
      required: true
  - type: textarea
    id: doctor
    attributes:
      label: Output of doctor
      description: >-
        Run `indexer-coordinator doctor` on the affected server, as the node's user. It omits or masks the secrets that
        it recognizes, but it shows host names, addresses, user names, paths, job names and error messages from your
        servers. Read the output before you paste it, and remove anything confidential.
      render: text
  - type: textarea
    id: actual
    attributes:
      label: What happened?
      description: Include any error messages and log lines. Check them for secrets too.
    validations:
      required: true
  - type: textarea
    id: expected
    attributes:
      label: What did you expect?
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: How can we reproduce it?
      description: List the commands and the relevant settings, without passwords or tokens.
    validations:
      required: true
