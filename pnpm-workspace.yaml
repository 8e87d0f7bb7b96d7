packages:
  - packages/*
  - bench
  - test
  - scripts
verifyDepsBeforeRun: install
# Scripts run on the Node.js of the `node` package. Setting its version avoids warnings if the system's is older.
nodeVersion: 24.21.0
allowBuilds:
  node: true
  esbuild: false
  koffi: false
# An npm install from git installs the root package, so the root lists only the tools that build the published
# package. All other tools are dependencies of scripts/ and are hoisted to the root.
publicHoistPattern:
  - '@platformatic/kafka'
  - '@types/node'
  - fast-check
  - kafkajs
  - node
  - oxfmt
  - oxlint
  - oxlint-tsgolint
  - typescript
  - vitest
  - wabt
