/**
 * The steps of one seed.
 *
 * 1. The application handles a first burst of records without faults, which shows the faults that apply to it.
 * 2. While records keep flowing, each fault waits for its request, happens and ends. The application must recover
 *    before the next one.
 * 3. The application stops, and the whole output is checked.
 *
 * Commits and the guarantee are checked throughout. The first finding ends the seed.
 */
import { type Finding, FindingError, notRun } from './finding.ts'
import type { FaultTargets } from './inject/fault-context.ts'
import { choosePlan, formatFault, type PlannedFault, type Profile } from './plan.ts'
import type { SeedOptions, SeedParts } from './seed-parts.ts'
import { BURST_RECORDS } from './traffic.ts'
import { Waiter } from './waiter.ts'
import { isHandled } from './tracked-record.ts'

/** The bursts of a plan without faults. */
const QUIET_BURSTS = 8
const LOSS_CHECK_MS = 200

export class Steps {
  plan: readonly PlannedFault[] = []
  profile: Profile = new Set()
  readonly #parts: SeedParts
  readonly #targets: FaultTargets
  readonly #options: SeedOptions
  readonly #waiter: Waiter

  constructor(parts: SeedParts, options: SeedOptions) {
    this.#parts = parts
    this.#targets = parts.targets
    this.#options = options
    this.#waiter = new Waiter(parts, options)
  }

  /** Rejects with a `FindingError` unless the seed passes. */
  async run(): Promise<void> {
    const { seed, plan, settings, log } = this.#options
    const { control, instances, observer } = this.#targets
    await this.#start()
    await this.#warmUp()
    observer.members.recordUsualSizes()
    const profile = (this.profile = this.#profile())
    this.plan = plan ?? choosePlan(seed, profile, this.#listSkipped())
    log(`seed ${seed}: ${this.plan.map(formatFault).join(', ') || 'no faults'}`)
    this.#waiter.isWriting = true
    for (const planned of this.plan) await this.#inject(planned)
    if (this.plan.length === 0) await this.#runWithoutFaults(profile)
    this.#waiter.isWriting = false
    await this.#waitForRecovery('the last fault', 0)
    await instances.close('stop')
    await control.abortTransactions([...observer.transactionTimeouts.keys()])
    await this.#checkOutput()
    if (settings.group !== undefined && !observer.groups.has(settings.group)) {
      const seen = [...observer.groups].join(', ') || 'none'
      throw notRun(`The application does not use the group ${settings.group}. Its groups: ${seen}.`)
    }
    if (plan?.length !== 0 && this.#parts.injector.hits.length === 0) {
      const text = "No fault hit the application's requests, so nothing was tested."
      throw new FindingError({ outcome: 'no-fault-hit', text })
    }
  }

  async #start(): Promise<void> {
    const { clock, log, seed } = this.#options
    // A test runner's timeout may come first, and its message does not name the seed.
    const notice = clock.setTimer(2000, () =>
      log(`seed ${seed}: waiting for the application to start`),
    )
    await this.#targets.instances.start().finally(() => notice.cancel())
  }

  async #warmUp(): Promise<void> {
    const { observer, rows, settings, workload } = this.#targets
    const { input, output } = settings
    const waitFor = (
      what: string,
      isDone: (stalledMs: number) => boolean | Promise<boolean>,
      text: string,
    ) =>
      this.#waiter.until(
        what,
        isDone,
        () => this.#parts.explainUnidentified() ?? { outcome: 'not-started', text },
      )
    if (input !== undefined) {
      const never = `The application did not connect to the cluster in ${settings.timeoutMs} ms.`
      await waitFor('it to connect', () => observer.clients.size > 0, never)
      // Records written any earlier would be skipped by a consumer that starts at the end of the log.
      const unread = `The application has connected, but does not read ${input}, or not all its partitions.`
      await waitFor(`it to read ${input}`, () => this.#readsInput(input), unread)
    }
    // A relay may create its outbox as it starts, or may connect only for its first record.
    if (settings.submit !== undefined)
      await this.#waiter.untilClientActs(() => observer.clients.size > 0)
    await rows?.recordOldRows()
    rows?.poll().catch((error: unknown) => this.#parts.fail(error))
    this.#parts.traffic.writeBurst()
    const isDone = async (stalledMs: number): Promise<boolean> => {
      await this.#checkForLoss(stalledMs)
      if (workload.records.slice(-BURST_RECORDS).every(isHandled)) return this.#hasFirstResult()
      // A send may fail even without a fault, for example on a busy machine.
      this.#waiter.isWriting = workload.records.some(({ hasFailed }) => hasFailed)
      return this.#waiter.isWriting && workload.records.filter(isHandled).length >= BURST_RECORDS
    }
    const report = rows === undefined ? 'call processed for' : 'store'
    const how = output === undefined ? report : `write to ${output} for`
    const idle = `Even without faults, the application did not ${how} each of the first records.`
    await waitFor('the first records', isDone, idle)
  }

  /** Filtered records and dead letters show nothing of the application's work, so they are followed by more records. */
  #hasFirstResult(): boolean {
    const { records } = this.#targets.workload
    if (records.some(({ results }) => results.length > 0)) return true
    if (records.length >= QUIET_BURSTS * BURST_RECORDS)
      throw notRun(
        `Each of the first ${records.length} records was filtered or went to a dead-letter topic. Give the application valid ones with the record option (--value).`,
      )
    this.#parts.traffic.writeBurst()
    return false
  }

  async #readsInput(input: string): Promise<boolean> {
    const { control, observer, settings, workload } = this.#targets
    const { all } = observer.members
    if (all.length > 0 && all.length < settings.instances) return false
    if (observer.fetchedPartitions.size >= workload.partitionsCount) return true
    const groupId = all.find(({ joinApi }) => joinApi === 'ShareGroupHeartbeat')?.groupId
    if (groupId === undefined || !observer.profile.has('ShareFetch')) return false
    const outcome = (await control.admin.listShareGroupOffsets([groupId])).get(groupId)!
    const started = outcome.ok ? outcome.value.filter((it) => (it.startOffset ?? -1) >= 0) : []
    return started.filter(({ topic }) => topic === input).length >= workload.partitionsCount
  }

  #profile(): Profile {
    const { instances, observer, settings } = this.#targets
    const profile = new Set(observer.profile)
    if (settings.input === undefined) profile.delete('OffsetCommit')
    else profile.add('consumer')
    profile.add(instances.areProcesses ? 'process' : 'function')
    if (profile.has('TxnOffsetCommit')) profile.delete('OffsetCommit')
    // The first commit or acknowledgement may be seconds away, so the kind of group decides.
    if (profile.has('ShareFetch')) profile.add('ShareAcknowledge')
    else if (observer.members.all.length > 0) profile.add('member')
    return profile
  }

  /** kafka-python never recovers from UNKNOWN_PRODUCER_ID, so all its applications would fail for an obsolete error. */
  #listSkipped(): readonly string[] {
    const { observer, settings } = this.#targets
    const isKafkaPython = [...observer.clients].some((name) => name.startsWith('kafka-python'))
    return isKafkaPython ? [...settings.skip, 'producer-state-expires'] : settings.skip
  }

  async #inject(planned: PlannedFault): Promise<void> {
    const { injector } = this.#parts
    const { members } = this.#targets.observer
    const size = members.all.length
    injector.arm(planned)
    await this.#waiter.untilClientActs(() => injector.hits.includes(planned))
    injector.disarm()
    if (!injector.hits.includes(planned)) return
    await this.#waiter.untilFaultEnds(formatFault(planned))
    await this.#waiter.untilClientActs(() => members.all.length >= size)
    await this.#waitForRecovery(formatFault(planned), 1)
    await this.#checkOutput()
  }

  /** An early commit shows only while records flow, and automatic commits may be seconds apart. */
  async #runWithoutFaults(profile: Profile): Promise<void> {
    const { commits } = this.#targets.observer
    await this.#waitForRecovery('the first records', 1)
    const checked = commits.checkedCount
    await this.#waitForRecovery('the first records', QUIET_BURSTS)
    if (profile.has('OffsetCommit'))
      await this.#waiter.untilClientActs(() => commits.checkedCount > checked)
  }

  /** Waits until the application has handled all records so far, and some more bursts. */
  async #waitForRecovery(after: string, bursts: number): Promise<void> {
    const { settings, workload } = this.#targets
    const count = workload.records.length + bursts * BURST_RECORDS
    const hasRecovered = async (stalledMs: number): Promise<boolean> => {
      await this.#checkForLoss(stalledMs)
      const pending = workload.listPending()
      if (workload.records.length < count || pending.some(({ index }) => index < count))
        return false
      if (!settings.callsSend || bursts === 0) return true
      // Sends may fail during a fault, but a whole later burst must succeed.
      const later = workload.records.slice(count - BURST_RECORDS)
      const byBurst = Map.groupBy(later, ({ index }) => Math.floor(index / BURST_RECORDS))
      return [...byBurst.values()].some((burst) => burst.every(({ isFinished }) => isFinished))
    }
    const what = `progress after ${after}`
    await this.#waiter.until(what, hasRecovered, () => this.#describeStall(after))
  }

  /** A committed or confirmed record that stays without a result may be lost, and then there is no point in waiting. */
  async #checkForLoss(stalledMs: number): Promise<void> {
    if (stalledMs > LOSS_CHECK_MS) await this.#checkOutput()
  }

  #describeStall(after: string): Finding {
    const { observer, settings, workload } = this.#targets
    const record = workload.listPending()[0] ?? workload.records.at(-1)!
    if (observer.skippedByReset.has(record))
      return { outcome: 'lost', record, text: `The consumer skipped ${workload.describe(record)}.` }
    // A relay has no commits. Only records that arrive long after this one show that it has moved on.
    const muchLater = workload.records.slice(record.index + QUIET_BURSTS * BURST_RECORDS)
    if (settings.submit !== undefined && muchLater.some(isHandled)) {
      const text = `${record.id} was submitted, but is not in ${settings.output} after ${settings.timeoutMs} ms, although later records are.`
      return { outcome: 'lost', record, text }
    }
    const state = settings.callsSend ? 'is not confirmed' : 'is still waiting'
    const text = `The application made no progress for ${settings.timeoutMs} ms after ${after}. ${workload.describe(record)} ${state}.`
    return { outcome: 'no-progress', text, record }
  }

  /** Reads the output to its end, and checks that it has every record that the application has finished. */
  async #checkOutput(): Promise<void> {
    const { control, instances, observer, rows, settings, workload } = this.#targets
    const { input, output } = settings
    const finished = observer.commits.hasStages
      ? []
      : workload.records.filter(({ isFinished }) => isFinished)
    // After the stop, the rest of the output may still have duplicates.
    const isComplete = (): boolean => !instances.isClosed && finished.every(isHandled)
    if (!isComplete()) await rows?.refresh()
    for (const topic of this.#parts.traffic.readTopics) {
      if (isComplete()) break
      const ends = await control.fetchLogEnds(topic)
      await this.#waiter.until(
        `the end of ${topic}`,
        () => this.#parts.traffic.hasRead(ends) || isComplete(),
        () => ({ outcome: 'no-progress', text: `A transaction in ${topic} stays open.` }),
      )
    }
    this.#waiter.checkGuarantee()
    const record = finished.find((it) => !isHandled(it))
    if (record === undefined) return
    const done = input === undefined ? 'confirmed' : 'committed'
    const text = `${workload.describe(record)} was ${done}, but is not ${output === undefined ? 'stored' : `in ${output}`}.`
    throw new FindingError(this.#parts.explainUnidentified() ?? { outcome: 'lost', record, text })
  }
}
