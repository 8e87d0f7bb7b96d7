import { signal } from '@preact/signals'

export const isGoToOpen = signal(false)

/** Ctrl+K opens "Go to", `/` focuses the page's search, and `j` and `k` move between the rows of its tables. */
export function listenForKeys(): void {
  document.addEventListener('keydown', (event) => {
    const { altKey, ctrlKey, key, metaKey } = event
    if (document.querySelector('dialog[open]') !== null) return
    if ((ctrlKey || metaKey) && key === 'k') isGoToOpen.value = true
    else if (altKey || ctrlKey || metaKey || isTyping(event.target)) return
    else if (key === '/') document.querySelector<HTMLElement>('main input[type=search]')?.focus()
    else if (key === 'j' || key === 'k') focusRow(key === 'j' ? 1 : -1)
    else return
    event.preventDefault()
  })
}

function isTyping(target: EventTarget | null): boolean {
  return target instanceof Element && target.matches('input:not([type=checkbox]), textarea, select')
}

function focusRow(step: number): void {
  const rows = [...document.querySelectorAll('main tbody tr:has(a, button)')]
  const current = rows.findIndex((row) => row.contains(document.activeElement))
  rows[current < 0 ? 0 : current + step]?.querySelector<HTMLElement>('a, button')?.focus()
}
