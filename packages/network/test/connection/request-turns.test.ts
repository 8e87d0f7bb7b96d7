import { expect, test } from 'vitest'
import type { Clock } from '@samsa/base'
import { RequestTurns } from '../../src/connection/request-turns.ts'

/** An event loop whose turns the test ends manually. */
class HandLoop implements Clock {
  nowMs = 0
  #atEnd: (() => void)[] = []

  wallMs = (): number => this.nowMs
  monotonicMs = (): number => this.nowMs
  setTimer = (): never => {
    throw new Error('turns need no timer')
  }
  afterIo = (callback: () => void): void => this.endOfTurn(() => this.endOfTurn(callback))
  endOfTurn(callback: () => void): void {
    this.#atEnd.push(callback)
  }

  /**
   * Ends the test's event loop turn by running the pending callbacks. Returns false if there were none, in which
   * case a real event loop would sleep.
   */
  endTurn(): boolean {
    const callbacks = this.#atEnd
    this.#atEnd = []
    for (const callback of callbacks) callback()
    return callbacks.length > 0
  }
}

test('queued connections resume in order, at least one request every other turn, and then the loop sleeps', () => {
  const loop = new HandLoop()
  const turns = new RequestTurns(loop, 1)
  const log: string[] = []
  const connection = (name: string, requests: number) => {
    let left = requests
    const job = {
      runTurn(): void {
        for (let isFirst = true; left > 0; isFirst = false) {
          if (!isFirst && !turns.hasTime()) return turns.add(job)
          left--
          log.push(name)
          // In this test, each request takes longer than the time allowed per event loop turn.
          loop.nowMs += 2
        }
      },
    }
    return job
  }
  connection('a', 3).runTurn()
  connection('b', 2).runTurn()
  expect(log).toEqual(['a', 'a', 'b'])
  for (log.push('|'); loop.endTurn();) log.push('|')
  expect(log.join('')).toBe('aab||a||b||')
  expect(turns.hasTime()).toBe(true)
})
