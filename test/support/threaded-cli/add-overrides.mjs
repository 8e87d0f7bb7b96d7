// Adds the configs of ../network-threads.ts to a command that starts a node. They come first, so that a test's own
// overrides win. Importing TypeScript here would add to the start time and the memory that some tests measure.
const [command, word] = process.argv.slice(2)
const overrides = [
  'samsa.network.threads.enable=true',
  `num.network.threads=${process.env.SAMSA_TEST_NETWORK_THREADS}`,
].flatMap((override) => ['-o', override])

if (command === 'dev') process.argv.splice(3, 0, ...overrides)
else if (command === 'broker' && word === 'start') process.argv.splice(4, 0, ...overrides)
