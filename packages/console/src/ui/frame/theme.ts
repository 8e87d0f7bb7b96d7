import { effect, signal } from '@preact/signals'

export type Theme = 'system' | 'light' | 'dark'

const STORAGE_KEY = 'samsa.theme'

/** Browsers that block site data throw on any use of `localStorage`. The choice then lasts until a reload. */
function withStorage<Result>(use: (storage: Storage) => Result): Result | undefined {
  try {
    return use(localStorage)
  } catch {
    return undefined
  }
}

const stored = withStorage((storage) => storage.getItem(STORAGE_KEY))

export const theme = signal<Theme>(stored === 'light' || stored === 'dark' ? stored : 'system')

effect(() => {
  document.documentElement.dataset['theme'] = theme.value
  withStorage((storage) => storage.setItem(STORAGE_KEY, theme.value))
})
