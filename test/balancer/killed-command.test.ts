import { expect, test } from 'vitest'
import { fencesOf } from '../support/documents/fences.ts'
import { PageShell } from '../support/documents/page-shell.ts'

const setup = fencesOf(new URL('../../docs/balancing.md', import.meta.url))[0]!.text

test('a killed command is reported, and its moves are cancelled or resumed without leaving throttles', async () => {
  await using shell = await PageShell.open(setup)
  await shell.type(`export XDG_STATE_HOME=$PWD/state\n${setup}`)
  const type = async (line: string): Promise<string> =>
    (await shell.type(`${line} 2>&1 || echo "exit $?"`)).stdout
  // A throttle of 1 byte per second keeps the reassignments in progress.
  const startSlowly = (line: string): Promise<unknown> =>
    shell.type(`samsa ${line} --throttle 1 > slow.log 2>&1 &
      slow=$!; until samsa partition reassign --list 2> /dev/null | grep PARTITION; do sleep 0.1; done`)
  const kill = (signal: string): Promise<string> => type(`kill -${signal} $slow; wait $slow`)
  const expectAtRest = async (): Promise<void> => {
    expect(await type('samsa partition reassign --list')).toBe('No reassignments in progress.\n')
    const configs =
      'for it in --broker-defaults "--topic "{orders,payments}; do samsa config describe $it; done'
    expect(await type(configs)).not.toContain('throttled')
    expect(await type('find state -type f')).toBe('')
  }

  await startSlowly('balance --yes')
  for (const line of ['samsa balance --yes', 'samsa balance cancel'])
    expect(await type(line)).toMatch(/"samsa balance" is still running.*\nexit 1/)
  expect(await kill('INT')).toBe('exit 1\n')
  await expectAtRest()

  await startSlowly('balance --yes')
  await kill('KILL')
  expect(await type('samsa balance')).toMatch(/was killed.*samsa balance cancel.*exit 1/s)
  // --yes does not approve the moves of another command.
  for (const line of ['samsa broker demote 1 --yes', 'samsa balance --exclude orders --yes'])
    expect(await type(line)).toMatch(/was killed or failed\.\n.*nothing was changed\.\nexit 1/s)
  expect(await type('samsa config describe --broker-defaults')).toContain('throttled')
  expect(await type('samsa balance cancel')).toMatch(/^Cancelled "samsa balance": .* moved\.\n$/)
  await expectAtRest()

  await startSlowly('broker fill 3')
  await kill('KILL')
  expect(await type('samsa broker fill 3 --throttle 100000000')).toMatch(
    /was killed.* Resuming it\..*^Moved \d+ partitions.*\.\n$/ms,
  )
  await expectAtRest()

  await startSlowly('broker empty 3')
  await shell.type(`samsa topic create late --partitions 1 --replication-factor 1
    seq -f %0500g 5000 | samsa produce late
    samsa partition reassign late --replicas 1,2 --throttle 2 > second.log 2>&1 &
    second=$!; until samsa partition reassign --list | grep late-0; do sleep 0.1; done`)
  expect(await type('cat second.log')).toMatch(/^warning: "samsa broker empty 3" .* throttled too/m)
  await type('samsa partition reassign --all --cancel')
  expect(await type('wait $slow')).toBe('exit 1\n')
  expect(await type('wait $second')).toBe('exit 1\n')
  expect(await type('cat slow.log')).toMatch(/cannot reassign partition .*Another client cancelled/)
  await expectAtRest()

  const unwritable = await type('XDG_STATE_HOME=$PWD/slow.log samsa broker empty 3')
  expect(unwritable).toMatch(/^warning: cannot write to .*^Moved \d+ partitions.*\.\n$/ms)

  // A topic that is deleted during its reassignment is not a failure.
  await startSlowly('partition reassign orders --replication-factor 3')
  expect(await type('samsa topic delete orders > /dev/null; wait $slow')).toBe('')
})

test('broker empty replaces the replicas of an offline broker, and of an unregistered one', async () => {
  await using shell = await PageShell.open(setup)
  await shell.type(`export XDG_STATE_HOME=$PWD/state\n${setup}`)
  const type = async (line: string): Promise<string> =>
    (await shell.type(`${line} 2>&1 || echo "exit $?"`)).stdout
  const movedAll = /^Moved 24 partitions.*\.\n$/m

  await shell.type('stop 2')
  expect(await type('samsa broker empty 2 --throttle 100000000')).toMatch(movedAll)
  expect(await type('samsa broker empty 2')).toBe('Nothing to move.\n')

  await shell.type('rm -f 2.json; start 2; stop 3; samsa broker unregister 3 --force')
  expect(await type('samsa broker empty 3')).toMatch(movedAll)
  expect(await type('samsa broker empty 3')).toMatch(/broker 3 does not exist.*\nexit 1/)
})
