import { AssertionError } from './errors.ts'

/**
 * A one-shot result with at most one listener, which is called synchronously when the result settles. The request
 * path uses this instead of a promise, which would cost a microtask and reorder events. Settles with a value, or
 * with an error if an internal invariant failed.
 */
export class Completion<Value> {
  #value: Value | undefined
  #error: Error | undefined
  #isSettled: boolean
  #onValue: ((value: Value) => void) | undefined
  #onError: ((error: Error) => void) | undefined

  constructor() {
    this.#value = undefined
    this.#error = undefined
    this.#isSettled = false
    this.#onValue = undefined
    this.#onError = undefined
  }

  static of<Value>(value: Value): Completion<Value> {
    const completion = new Completion<Value>()
    completion.resolve(value)
    return completion
  }

  get isSettled(): boolean {
    return this.#isSettled
  }

  /** Settles with a value. Throws `AssertionError` if already settled. */
  resolve(value: Value): void {
    this.#settle()
    this.#value = value
    if (this.#onValue !== undefined) this.#onValue(value)
  }

  /** Settles with an error. Throws `AssertionError` if already settled. */
  reject(error: Error): void {
    this.#settle()
    this.#error = error
    if (this.#onError !== undefined) this.#onError(error)
  }

  /**
   * Registers the only listener. Calls `onValue` or `onError` immediately if already settled, otherwise from the
   * call that settles.
   */
  whenSettled(onValue: (value: Value) => void, onError: (error: Error) => void): void {
    if (this.#onValue !== undefined)
      throw new AssertionError('an asynchronous result (Completion) can have only one listener')
    this.#onValue = onValue
    this.#onError = onError
    if (!this.#isSettled) return
    if (this.#error === undefined) onValue(this.#value as Value)
    else onError(this.#error)
  }

  /**
   * Returns a completion for the callback's result, rejected if the callback throws. This call takes the only
   * listener slot of the original completion.
   */
  map<Changed>(change: (value: Value) => Changed): Completion<Changed> {
    const changed = new Completion<Changed>()
    const fail = (error: Error): void => changed.reject(error)
    this.whenSettled((value) => {
      let result: Changed
      try {
        result = change(value)
      } catch (error) {
        return fail(error as Error)
      }
      changed.resolve(result)
    }, fail)
    return changed
  }

  /**
   * Converts the completion to a promise, for callers off the hot path. This call takes the completion's only
   * listener slot.
   */
  toPromise(): Promise<Value> {
    return new Promise((resolve, reject) => this.whenSettled(resolve, reject))
  }

  #settle(): void {
    if (this.#isSettled)
      throw new AssertionError(
        'an asynchronous result (Completion) cannot be resolved or rejected twice',
      )
    this.#isSettled = true
  }
}
