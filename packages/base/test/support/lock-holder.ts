import { NodeDisk } from '../../src/node.ts'

/** A child process that locks a directory, prints a line, and holds the lock until it is killed. */
const path = process.argv[2] ?? ''
const lock = await new NodeDisk().lockDirectory(path)
process.stdout.write('locked\n')
setInterval(() => lock, 60_000)
