import type { FunctionComponent } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { showToast } from './toast.tsx'

/** Loads a dialog's script when it is first shown, which keeps it out of the first page. */
export function lazy<Props extends object>(
  load: () => Promise<FunctionComponent<Props>>,
): FunctionComponent<Props> {
  let Loaded: FunctionComponent<Props> | undefined
  return (props) => {
    const [, setLoaded] = useState(() => Loaded)
    useEffect(() => {
      load().then(
        (component) => setLoaded(() => (Loaded = component)),
        () => showToast('A part of the console did not load. Reload the page.', 'danger'),
      )
    }, [])
    return Loaded ? <Loaded {...props} /> : null
  }
}
