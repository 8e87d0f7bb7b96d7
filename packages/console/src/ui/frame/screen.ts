import type { ComponentType } from 'preact'
import type { OtherService } from '../../api/frame/types.ts'
import type { IconName } from '../components/icon.tsx'

export interface ScreenProps {
  /** The decoded values of the path's `:name` segments. */
  readonly params: Readonly<Record<string, string>>
}

export interface ScreenEntry {
  /** Such as `/topics/:topic/configs`. */
  readonly path: string
  readonly load: () => Promise<{ readonly Screen: ComponentType<ScreenProps> }>
}

export interface NavigationEntry {
  readonly label: string
  readonly path: string
  readonly icon: IconName
  /** The heading above this entry and its neighbors of the same section. */
  readonly section?: string
  /** Hides the entry unless the console has this service's URL. */
  readonly needs?: OtherService
}

export interface Destination {
  readonly label: string
  /** Such as `Topic`. */
  readonly kind: string
  readonly path: string
  /** Offered only if nothing has the typed name. */
  readonly isFallback?: boolean
}

export type SearchSource = (text: string, signal: AbortSignal) => Promise<readonly Destination[]>
