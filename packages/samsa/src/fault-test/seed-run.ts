/**
 * One seed: a cluster, the application, and these steps.
 *
 * 1. The application handles a first burst of records without faults, which shows the faults that apply to it.
 * 2. While records keep flowing, each fault waits for its request, happens and ends. The application must recover
 *    before the next one.
 * 3. The application stops, and the whole output is checked.
 *
 * Commits and the guarantee are checked throughout. The first finding ends the seed.
 */
import { type Clock, sleep } from '@samsa/base'
import { allOf } from '@samsa/client'
import { isNodeClientId, OWN_CLIENT_ID } from '../testing/faults/client-ids.ts'
import type { HookedCluster, HookedRequest, Reply } from '../testing/hooked-cluster.ts'
import { Instances } from './application/instances.ts'
import type { Launcher } from './application/launcher.ts'
import { ClusterControl } from './cluster-control.ts'
import { describeThrown, type Finding, FindingError } from './finding.ts'
import type { FaultTargets } from './inject/fault-context.ts'
import { type ArmedFault, Injector } from './inject/injector.ts'
import { decodeRequest, matchTopic } from './observe/client-request.ts'
import { Observer } from './observe/observer.ts'
import { choosePlan, formatFault, type PlannedFault, type Profile } from './plan.ts'
import type { FaultTestSettings } from './settings.ts'
import { Timeline } from './timeline.ts'
import { BURST_RECORDS, Traffic } from './traffic.ts'
import { notRun, Workload } from './workload.ts'

const POLL_MS = 10
const BURST_INTERVAL_MS = 60
/** How long a fault waits for its request, or for an expelled member. Clients commit and heartbeat within 5 s. */
const CLIENT_INTERVAL_MS_MAX = 7000
/** The bursts of a plan without faults. */
const QUIET_BURSTS = 8
const LOSS_CHECK_MS = 200
const NOTICE_INTERVAL_MS = 10_000

export interface SeedOptions {
  readonly settings: FaultTestSettings
  readonly launcher: Launcher
  readonly clock: Clock
  readonly seed: number
  /** Replaces the seed's own plan. */
  readonly plan: readonly PlannedFault[] | undefined
  readonly log: (line: string) => void
}

export class SeedRun {
  readonly timeline: Timeline
  /** The faults that have been armed so far. */
  readonly faults: ArmedFault[] = []
  readonly targets: FaultTargets
  plan: readonly PlannedFault[] = []
  readonly #options: SeedOptions
  readonly #injector: Injector
  readonly #traffic: Traffic
  readonly #failure = Promise.withResolvers<never>()
  #finding: Finding | undefined
  #nextBurstMs = Infinity
  #processedCount = 0
  #isOver = false

  static async create(cluster: HookedCluster, options: SeedOptions): Promise<SeedRun> {
    const control = new ClusterControl(cluster, options.clock)
    const { input, output } = options.settings
    const names = [input, output].filter((name) => name !== undefined)
    const described = allOf(await control.admin.describeTopics(names))
    const [from, to] = [input, output].map((name) => described.get(name ?? ''))
    const topics = {
      isInput: matchTopic(input, from?.topicId),
      isOutput: matchTopic(output, to?.topicId),
    }
    const workload = new Workload(options.settings, from?.partitions.length ?? 0)
    return new SeedRun(options, { control, topics, workload })
  }

  private constructor(
    options: SeedOptions,
    parts: Pick<FaultTargets, 'control' | 'topics' | 'workload'>,
  ) {
    const { settings, launcher, clock } = options
    const { control } = parts
    const timeline = new Timeline(clock)
    const fail = (error: unknown): void => this.fail(error)
    const observer = new Observer({
      ...parts,
      settings,
      timeline,
      fail: (finding) => fail(this.#explainUnidentified() ?? new FindingError(finding)),
      expire: (member) => void control.expel(member).catch(fail),
    })
    const instances = new Instances({
      settings,
      launcher,
      clock,
      timeline,
      fail,
      context: { brokers: control.cluster.kafka.brokers, processed: (id) => this.#onProcessed(id) },
      beforeRestart: () => control.timeOutTransactions(observer.transactionTimeouts),
    })
    this.#options = options
    this.timeline = timeline
    this.targets = { ...parts, settings, clock, observer, instances }
    this.#injector = new Injector(this.targets, timeline)
    this.#traffic = new Traffic(this.targets, timeline, fail)
    this.#failure.promise.catch(() => {})
  }

  /** Ends the seed. Only the first error counts, because later ones are its consequences. */
  fail(error: unknown): void {
    if (this.#isOver || this.#finding !== undefined) return
    this.#finding = (
      error instanceof FindingError ? error : notRun('The test failed.', describeThrown(error))
    ).finding
    this.timeline.close()
    this.#failure.reject(error)
  }

  intercept(hooked: HookedRequest, handle: () => Promise<Reply>): Promise<Reply> | undefined {
    const { apiName, clientId, nodeId } = hooked
    if (clientId === OWN_CLIENT_ID) return undefined
    if (isNodeClientId(clientId)) {
      const isFollower = apiName === 'Fetch' && clientId!.endsWith('fetcher')
      return isFollower ? this.#injector.replicate(nodeId, handle) : undefined
    }
    const replied = this.#handleClient(hooked, handle)
    replied.catch((error: unknown) => error instanceof FindingError && this.fail(error))
    return replied
  }

  async #handleClient(hooked: HookedRequest, handle: () => Promise<Reply>): Promise<Reply> {
    const { control, observer, topics } = this.targets
    const request = decodeRequest(hooked, topics, control.cluster.tools)
    const { batches } = request
    observer.onRequest(request)
    const reply = await this.#injector.apply(request, () => observer.handle(request, handle))
    observer.onReply(request, batches, reply)
    return reply
  }

  /** Runs the steps, and stops the application. The caller stops the cluster. */
  async run(): Promise<Finding | undefined> {
    const { control, instances, settings } = this.targets
    const fail = (error: unknown): void => this.fail(error)
    if (settings.output !== undefined) this.#traffic.readOutput(settings.output).catch(fail)
    await Promise.race([this.#runSteps(), this.#failure.promise]).catch(fail)
    this.#isOver = true
    this.#injector.disarm()
    // A restart in progress must finish, or it would start a node after the cluster has stopped.
    await Promise.allSettled(this.faults.flatMap(({ work }) => work))
    await instances.close('kill').catch(() => {})
    this.#traffic.close()
    control.close()
    return this.#finding
  }

  async #runSteps(): Promise<void> {
    const { seed, plan, settings, log } = this.#options
    const { control, instances, observer } = this.targets
    await instances.start()
    await this.#warmUp()
    observer.members.recordUsualSizes()
    this.plan = plan ?? choosePlan(seed, this.#profile(), settings.skip)
    log(`seed ${seed}: ${this.plan.map(formatFault).join(', ') || 'no faults'}`)
    this.#nextBurstMs = 0
    for (const planned of this.plan) await this.#inject(planned)
    if (this.plan.length === 0) await this.#waitForRecovery('the first records', QUIET_BURSTS)
    this.#nextBurstMs = Infinity
    await this.#waitForRecovery('the last fault', 0)
    await instances.close('stop')
    await control.timeOutTransactions(observer.transactionTimeouts)
    await this.#checkOutput()
    if (plan?.length !== 0 && !this.faults.some(({ hasHit }) => hasHit)) {
      const text = "No fault hit the application's requests, so this seed has tested nothing."
      throw new FindingError({ outcome: 'no-fault-hit', text })
    }
  }

  async #warmUp(): Promise<void> {
    const { observer, settings, workload } = this.targets
    const { input, output } = settings
    const notStarted = (text: string) => (): Finding => ({ outcome: 'not-started', text })
    if (input !== undefined) {
      const never = `The application did not connect to the cluster in ${settings.timeoutMs} ms.`
      await this.#until('it to connect', () => observer.clients.size > 0, notStarted(never))
      // Records written any earlier would be skipped by a consumer that starts at the end of the log.
      const unread = `The application has connected, but does not read all partitions of ${input}.`
      await this.#until(`it to read ${input}`, () => this.#readsInput(input), notStarted(unread))
    }
    this.#traffic.writeBurst()
    const how = output === undefined ? 'call processed for' : `write to ${output} for`
    const isDone = (): boolean => {
      if (observer.unidentified.length >= BURST_RECORDS) this.fail(this.#explainUnidentified())
      return workload.records.every(({ results }) => results.length > 0)
    }
    const idle = `Even without faults, the application did not ${how} each of the first records.`
    await this.#until('the first records', isDone, notStarted(idle))
  }

  async #readsInput(input: string): Promise<boolean> {
    const { control, observer, settings, workload } = this.targets
    const { all } = observer.members
    if (all.length > 0 && all.length < settings.instances) return false
    if (observer.fetchedPartitions.size >= workload.partitionsCount) return true
    const groupId = all.find(({ joinApi }) => joinApi === 'ShareGroupHeartbeat')?.groupId
    if (groupId === undefined || !observer.profile.has('ShareFetch')) return false
    const outcome = (await control.admin.listShareGroupOffsets([groupId])).get(groupId)!
    const started = outcome.ok ? outcome.value.filter((it) => (it.startOffset ?? -1) >= 0) : []
    return started.filter(({ topic }) => topic === input).length >= workload.partitionsCount
  }

  /** If the output has records but none is recognized, the test's options are wrong, not the application. */
  #explainUnidentified(): FindingError | undefined {
    const { observer, settings, workload } = this.targets
    const [first] = observer.unidentified
    if (first === undefined || workload.records.length === 0) return undefined
    const { key, value } = first
    const option = this.#options.launcher.startsProcesses ? '--identify' : 'the identify option'
    return notRun(
      `The records in ${settings.output} match no record of the test, such as ${workload.records[0]!.id}. Say with ${option} where the ID is.`,
      `The first has the key ${JSON.stringify(key)} and the value ${JSON.stringify(value?.slice(0, 200))}.`,
    )
  }

  #profile(): Profile {
    const { instances, observer, settings } = this.targets
    const profile = new Set(observer.profile)
    if (settings.input === undefined) profile.delete('OffsetCommit')
    else profile.add('consumer')
    if (instances.areProcesses) profile.add('process')
    if (profile.has('TxnOffsetCommit')) profile.delete('OffsetCommit')
    // The first commit or acknowledgement may be seconds away, so the kind of group decides.
    if (profile.has('ShareFetch')) profile.add('ShareAcknowledge')
    else if (observer.members.all.length > 0) profile.add('member')
    return profile
  }

  async #inject(planned: PlannedFault): Promise<void> {
    const { observer } = this.targets
    const members = observer.members.all.length
    const armed = this.#injector.arm(planned)
    this.faults.push(armed)
    await this.#waitAtMost(() => armed.hasHit)
    this.#injector.disarm()
    if (!armed.hasHit) return
    const work = Promise.all(armed.work).then(() => true)
    // Records keep flowing while the fault lasts.
    while ((await Promise.race([work, this.#tick()])) !== true);
    await this.#waitAtMost(() => observer.members.all.length >= members)
    await this.#waitForRecovery(formatFault(planned), 1)
    await this.#checkOutput()
  }

  /** Waits until the application has handled all records so far, and some more bursts. */
  async #waitForRecovery(after: string, bursts: number): Promise<void> {
    const { settings, workload } = this.targets
    const count = workload.records.length + bursts * BURST_RECORDS
    const hasRecovered = async (waitedMs: number): Promise<boolean> => {
      const pending = workload.listPending()
      // A committed record that stays pending may be lost, and then there is no point in waiting.
      if (waitedMs > LOSS_CHECK_MS && pending.some(({ isFinished }) => isFinished))
        await this.#checkOutput()
      if (workload.records.length < count || pending.some(({ index }) => index < count))
        return false
      if (settings.input !== undefined || bursts === 0) return true
      // Sends may fail during a fault, but a whole later burst must succeed.
      const later = workload.records.slice(count - BURST_RECORDS)
      const byBurst = Map.groupBy(later, ({ index }) => Math.floor(index / BURST_RECORDS))
      return [...byBurst.values()].some((burst) => burst.every(({ isFinished }) => isFinished))
    }
    await this.#until(`progress after ${after}`, hasRecovered, () => this.#describeStall(after))
  }

  #describeStall(after: string): Finding {
    const { settings, workload } = this.targets
    const record = workload.listPending()[0] ?? workload.records.at(-1)!
    const state = settings.input === undefined ? 'is not confirmed' : 'is still waiting'
    const text = `The application made no progress for ${settings.timeoutMs} ms after ${after}. ${workload.describe(record)} ${state}.`
    return { outcome: 'no-progress', text, record }
  }

  /** Reads the output to its end, and checks that it has every record that the application has finished. */
  async #checkOutput(): Promise<void> {
    const { control, instances, settings, workload } = this.targets
    const { input, output } = settings
    const finished = workload.records.filter(({ isFinished }) => isFinished)
    if (output === undefined) return this.#checkGuarantee()
    if (!instances.isClosed && finished.every(hasResult)) return this.#checkGuarantee()
    const ends = await control.fetchLogEnds(output)
    await this.#until(
      `the end of ${output}`,
      () => this.#traffic.hasRead(ends) || (!instances.isClosed && finished.every(hasResult)),
      () => ({ outcome: 'no-progress', text: `A transaction in ${output} stays open.` }),
    )
    const record = finished.find((it) => !hasResult(it))
    if (record === undefined) return this.#checkGuarantee()
    const done = input === undefined ? 'confirmed' : 'committed'
    const text = `${workload.describe(record)} was ${done}, but is not in ${output}.`
    throw new FindingError({ outcome: 'lost', record, text })
  }

  #checkGuarantee(): void {
    const finding = this.targets.workload.findViolation()
    if (finding !== undefined) throw new FindingError(finding)
  }

  #onProcessed(id: string | Uint8Array): void {
    const { settings, workload } = this.targets
    const text = ArrayBuffer.isView(id) ? Buffer.from(id).toString() : id
    const record = workload.find(text)
    if (settings.output !== undefined)
      this.fail(notRun('With an output, the application must not call processed.'))
    else if (record === undefined)
      this.fail(notRun(`processed got ${JSON.stringify(text)}, which is not the ID of a record.`))
    else {
      workload.addResult(record, { partition: -1, offset: this.#processedCount++ })
      this.timeline.add(`the application reports ${record.id} as processed`, [record.id])
    }
  }

  /** Waits for a condition, and fails if the application makes no progress for the test's timeout. */
  async #until(
    what: string,
    isDone: (waitedMs: number) => boolean | Promise<boolean>,
    describeTimeout: () => Finding,
  ): Promise<void> {
    const { clock, log, seed, settings } = this.#options
    const { instances, workload } = this.targets
    let oldest = workload.oldestWaiting
    let sinceMs = clock.monotonicMs()
    let notices = 0
    while (!(await isDone(clock.monotonicMs() - sinceMs))) {
      await this.#tick()
      const nowMs = clock.monotonicMs()
      if (workload.oldestWaiting !== oldest) [sinceMs, notices] = [nowMs, 0]
      oldest = workload.oldestWaiting
      if (nowMs - sinceMs > settings.timeoutMs)
        throw new FindingError({ details: instances.output, ...describeTimeout() })
      if (nowMs - sinceMs > (notices + 1) * NOTICE_INTERVAL_MS)
        log(`seed ${seed}: waiting ${(++notices * NOTICE_INTERVAL_MS) / 1000} s for ${what}`)
    }
  }

  async #waitAtMost(isDone: () => boolean): Promise<void> {
    const { clock } = this.#options
    const endMs = clock.monotonicMs() + CLIENT_INTERVAL_MS_MAX
    while (!isDone() && clock.monotonicMs() < endMs) await this.#tick()
  }

  /** Lets a little time pass, writes the next burst when it is due, and checks the guarantee. */
  async #tick(): Promise<void> {
    const { clock } = this.#options
    await sleep(clock, POLL_MS)
    if (this.#finding !== undefined) throw new FindingError(this.#finding)
    this.#checkGuarantee()
    if (clock.monotonicMs() < this.#nextBurstMs) return
    this.#nextBurstMs = clock.monotonicMs() + BURST_INTERVAL_MS
    this.#traffic.writeBurst()
  }
}

function hasResult({ results }: { readonly results: readonly unknown[] }): boolean {
  return results.length > 0
}
