import { begin, commands, printStates } from './commands.ts'
import type { StoryWorld } from './story-world.ts'

/**
 * A story is a scripted Raft scenario in a text file. Its first line is the test name, and lines starting with `>`
 * are commands. The run generates the indented lines below each command: every action, or with `quietly` only the
 * resulting states. All other lines are written by hand.
 */

/** Runs the commands in a Raft test script and returns the script with each command's output below it. */
export function runStory(text: string): string {
  let world: StoryWorld | undefined
  const lines: string[] = []
  for (const line of text.split('\n')) {
    if (line.startsWith('  ')) continue
    lines.push(line)
    if (!line.startsWith('> ')) continue
    const command = line.slice(2)
    const begun = begin(command)
    if (begun !== undefined) {
      world = begun
      for (const replica of world.replicas) replica.start(replica.config.self.id)
    } else if (world === undefined) {
      throw new Error(`a story must begin with its voters, not with "${command}"`)
    } else {
      runCommand(world, command.replace(/^quietly /, ''))
    }
    world.settleDisks()
    if (command.startsWith('quietly ')) {
      world.lines.length = 0
      printStates(world)
    }
    lines.push(...world.lines.splice(0).map((said) => `  ${said}`))
  }
  return lines.join('\n')
}

function runCommand(world: StoryWorld, command: string): void {
  for (const { pattern, run } of commands) {
    const found = pattern.exec(command)
    if (found !== null) return run(world, ...found.slice(1))
  }
  throw new Error(`unknown story command "${command}"`)
}
