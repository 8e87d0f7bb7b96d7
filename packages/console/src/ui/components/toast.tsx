import { signal } from '@preact/signals'
import type { Tone } from './badge.tsx'
import { Notice } from './states.tsx'

const SHOWN_MS = 5000

const toast = signal<{ readonly text: string; readonly tone: Tone } | undefined>(undefined)

/** Confirms a finished action, such as "Created topic orders". */
export function showToast(text: string, tone: Tone = 'good'): void {
  const shown = (toast.value = { text, tone })
  setTimeout(() => {
    if (toast.value === shown) toast.value = undefined
  }, SHOWN_MS)
}

export function Toasts() {
  return (
    <div class="toasts" aria-live="polite">
      {toast.value && <Notice tone={toast.value.tone}>{toast.value.text}</Notice>}
    </div>
  )
}
