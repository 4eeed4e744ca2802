name: Bug report
description: Something fails, or behaves differently from Redis.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Please report security vulnerabilities privately, as described in SECURITY.md.
  - type: textarea
    id: problem
    attributes:
      label: What happened?
      description: Include the full error message and stack trace.
    validations:
      required: true
  - type: textarea
    id: expected
    attributes:
      label: What did you expect?
      description: If a real Redis or Valkey server behaves differently, paste its reply and its version.
    validations:
      required: true
  - type: textarea
    id: reproduction
    attributes:
      label: How can we reproduce it?
      description: A short program, Lua script or list of commands. For the lab or the race explorer, include the replay token or schedule.
    validations:
      required: true
  - type: textarea
    id: versions
    attributes:
      label: Versions
      description: Your operating system, and the output of `node --version` and `npm ls tidelock ioredis redis jest vitest`.
      render: text
    validations:
      required: true
