export { FakeSocket } from './fake-socket.ts'
export { CountingRandom, FrozenClock, testUuid } from './fixed-doors.ts'
export { ManualClock, turn, until } from './manual-clock.ts'
