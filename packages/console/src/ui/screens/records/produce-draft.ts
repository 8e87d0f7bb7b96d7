/** Keeps the Produce form across a login that interrupts it. Only in memory, because a record may be confidential. */
import { effect } from '@preact/signals'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { Payload, SchemaChoice } from '../../../api/records/types.ts'
import { access, hasSessionEnded } from '../../frame/api.ts'

export type Format = Payload['encoding'] | 'null'

/** A field keeps its text while its format is null. */
export interface Entry extends SchemaChoice {
  readonly format: Format
  readonly text: string
  /** Set while the user has chosen no format, so that the topic's schema applies if it has one. */
  readonly isDefault?: boolean
}

export interface HeaderEntry {
  readonly key: Payload
  readonly value: Entry
}

export interface ProduceForm {
  readonly topic: string
  readonly key: Entry
  readonly value: Entry
  readonly headers: readonly HeaderEntry[]
  readonly choice: string
}

/** The name of every user whose token has no readable subject, so it does not tell them apart. */
const SHARED_USER_NAME = 'token'

let kept: { readonly userName: string | null; readonly form: ProduceForm } | undefined

// The next user of this tab must not see the previous user's draft.
effect(() => {
  if (access.value?.userName !== kept?.userName) dropDraft()
})

export function dropDraft(): void {
  kept = undefined
}

export function findDraft(topic: string): ProduceForm | undefined {
  return kept?.form.topic === topic ? kept.form : undefined
}

/** Keeps the form if the login page replaces its component. */
export function useDraft(form: ProduceForm): void {
  const latest = useRef(form)
  latest.current = form
  useLayoutEffect(() => {
    const { userName } = access.peek()
    return () => {
      const isKept = hasSessionEnded.peek() && userName !== SHARED_USER_NAME
      kept = isKept ? { userName, form: latest.current } : undefined
    }
  }, [])
}
