/** The tab's part of single sign-on. It never sees a token. */
import { signal } from '@preact/signals'
import type { Problem } from '../../api/frame/types.ts'
import { call, LOGGED_OUT_KEY, problemOf } from './api.ts'
import { basePath, navigate, route, withQuery } from './router.ts'

const STORAGE_KEY = `samsa.login${basePath}`

export const oidcProblem = signal<Problem | undefined>(undefined)

export async function startOidc(): Promise<void> {
  const forcesLogin = localStorage.getItem(LOGGED_OUT_KEY) !== null
  const { attempt, url } = await call('session.startOidc', { forcesLogin })
  sessionStorage.setItem(STORAGE_KEY, JSON.stringify({ attempt, page: withQuery({}) }))
  location.assign(url)
}

/** If the provider has sent the browser here, opens the session and returns to the page that was asked for. */
export async function finishOidc(): Promise<void> {
  if (route.peek().path !== '/login/callback') return
  const query = location.search
  const { attempt = '', page = '/' } = JSON.parse(
    sessionStorage.getItem(STORAGE_KEY) ?? '{}',
  ) as Record<string, string>
  sessionStorage.removeItem(STORAGE_KEY)
  navigate(page, { replaces: true })
  try {
    await call('session.finishOidc', { attempt, query })
    localStorage.removeItem(LOGGED_OUT_KEY)
  } catch (error) {
    oidcProblem.value = problemOf(error)
  }
}
