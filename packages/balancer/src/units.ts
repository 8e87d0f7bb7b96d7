/** Cruise Control's MB and KB are binary units. */
export const MIB = 1_048_576
export const KIB = 1024
