import type { NavigationEntry, ScreenEntry, SearchSource } from './frame/screen.ts'

/** Every view. The first matching path applies, and each screen's code is loaded when it is first shown. */
export const screens: readonly ScreenEntry[] = [
  { path: '/topics', load: () => import('./screens/topics/topic-list.tsx') },
]

/** The sidebar, from top to bottom. `/` leads to the first entry unless it has a screen of its own. */
export const navigation: readonly NavigationEntry[] = [
  { label: 'Topics', path: '/topics', icon: 'topics' },
]

/** What "Go to" finds besides the sidebar's entries. */
export const searchSources: readonly (() => Promise<{ readonly search: SearchSource }>)[] = [
  () => import('./screens/topics/search-topics.ts'),
]
