import './add-overrides.mjs'
import '@samsa/cli/bin/samsa'
