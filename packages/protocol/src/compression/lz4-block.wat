;; Decompresses LZ4 blocks (LZ4 block format) inside the module's own memory. `pnpm generate`
;; compiles it to src/generated/lz4-block-module.ts; lz4-block.ts defines the memory layout.
;;
;; Copies move 16 bytes at a time and may overrun their end by up to 17 bytes (a 7-byte pattern is
;; expanded to 21 bytes), so that much spare space must follow $end and $limit.
(module
  (memory (export "memory") 4)

  ;; Reads [$from, $end) and writes from $to up to $limit. Back-references may reach down to $floor.
  ;; Returns the end of the output, or a negative error: see REASONS in lz4-block.ts.
  ;; $checksEnd is 0 or 1: see `checksLz4BlockEnd` in rules.ts.
  (func (export "decompress")
    (param $from i32) (param $end i32) (param $floor i32) (param $to i32) (param $limit i32)
    (param $checksEnd i32)
    (result i32)
    (local $token i32) (local $length i32) (local $offset i32) (local $match i32) (local $first i32)
    (local.set $first (local.get $to))
    (loop $sequence
      ;; Most sequences have both lengths in their token and a back-reference of at least 16 bytes.
      ;; Away from the ends of the buffers, they need only copies of a fixed size. Any other sequence
      ;; leaves this loop before a position has changed.
      (block $general
        (loop $short
          (br_if $general (i32.gt_u (i32.add (local.get $from) (i32.const 18)) (local.get $end)))
          (br_if $general (i32.gt_u (i32.add (local.get $to) (i32.const 32)) (local.get $limit)))
          (local.set $token (i32.load8_u (local.get $from)))
          (br_if $general (i32.ge_u (local.get $token) (i32.const 0xf0)))
          (local.set $length (i32.shr_u (local.get $token) (i32.const 4)))
          (local.set $token (i32.and (local.get $token) (i32.const 15)))
          (br_if $general (i32.eq (local.get $token) (i32.const 15)))
          (local.set $offset (i32.load16_u offset=1 (i32.add (local.get $from) (local.get $length))))
          (local.set $match (i32.add (local.get $to) (local.get $length)))
          (br_if $general (i32.lt_u (local.get $offset) (i32.const 16)))
          (br_if $general (i32.gt_u (local.get $offset) (i32.sub (local.get $match) (local.get $floor))))
          (v128.store (local.get $to) (v128.load offset=1 (local.get $from)))
          (local.set $offset (i32.sub (local.get $match) (local.get $offset)))
          (v128.store (local.get $match) (v128.load (local.get $offset)))
          (i32.store16 offset=16 (local.get $match) (i32.load16_u offset=16 (local.get $offset)))
          (local.set $from (i32.add (i32.add (local.get $from) (i32.const 3)) (local.get $length)))
          (local.set $to (i32.add (i32.add (local.get $match) (i32.const 4)) (local.get $token)))
          (br $short)))

      (if (i32.ge_u (local.get $from) (local.get $end)) (then (return (i32.const -1))))
      (local.set $token (i32.load8_u (local.get $from)))
      (local.set $from (i32.add (local.get $from) (i32.const 1)))

      ;; Literals.
      (local.set $length (i32.shr_u (local.get $token) (i32.const 4)))
      (if (i32.eq (local.get $length) (i32.const 15))
        (then
          (call $longer (local.get $from) (local.get $end) (local.get $length))
          (local.set $length)
          (local.set $from)
          (if (i32.eqz (local.get $from)) (then (return (i32.const -2))))))
      (if (i32.gt_u (local.get $length) (i32.sub (local.get $end) (local.get $from)))
        (then (return (i32.const -3))))
      (if (i32.gt_u (local.get $length) (i32.sub (local.get $limit) (local.get $to)))
        (then (return (i32.const -4))))
      (call $copy (local.get $from) (local.get $to) (i32.add (local.get $to) (local.get $length)))
      (local.set $from (i32.add (local.get $from) (local.get $length)))
      (local.set $to (i32.add (local.get $to) (local.get $length)))
      (if (i32.eq (local.get $from) (local.get $end))
        (then
          ;; At least five literals must follow the last back-reference, if there is one.
          (if (i32.and (local.get $checksEnd) (i32.lt_u (local.get $length) (i32.const 5)))
            (then
              (if (i32.gt_u (i32.sub (local.get $to) (local.get $first)) (local.get $length))
                (then (return (i32.const -7))))))
          (return (local.get $to))))

      ;; A copy of earlier output. It must start at least 12 bytes before $limit.
      (if (i32.and
            (local.get $checksEnd)
            (i32.lt_u (i32.sub (local.get $limit) (local.get $to)) (i32.const 12)))
        (then (return (i32.const -7))))
      (if (i32.lt_u (i32.sub (local.get $end) (local.get $from)) (i32.const 2))
        (then (return (i32.const -5))))
      (local.set $offset (i32.load16_u (local.get $from)))
      (local.set $from (i32.add (local.get $from) (i32.const 2)))
      (if (i32.or
            (i32.eqz (local.get $offset))
            (i32.gt_u (local.get $offset) (i32.sub (local.get $to) (local.get $floor))))
        (then (return (i32.const -6))))
      (local.set $length (i32.and (local.get $token) (i32.const 15)))
      (if (i32.eq (local.get $length) (i32.const 15))
        (then
          (call $longer (local.get $from) (local.get $end) (local.get $length))
          (local.set $length)
          (local.set $from)
          (if (i32.eqz (local.get $from)) (then (return (i32.const -2))))))
      (local.set $length (i32.add (local.get $length) (i32.const 4)))
      (if (i32.gt_u (local.get $length) (i32.sub (local.get $limit) (local.get $to)))
        (then (return (i32.const -4))))
      (if (i32.ge_u (local.get $offset) (i32.const 16))
        (then
          (call $copy
            (i32.sub (local.get $to) (local.get $offset))
            (local.get $to)
            (i32.add (local.get $to) (local.get $length))))
        (else (call $repeat (local.get $offset) (local.get $to) (local.get $length))))
      (local.set $to (i32.add (local.get $to) (local.get $length)))
      (br $sequence))
    (unreachable))

  ;; A length of 15 continues in further bytes, up to the first that is not 255. Returns the position
  ;; after them (0 if the input is truncated) and the length.
  (func $longer (param $from i32) (param $end i32) (param $length i32) (result i32 i32)
    (local $byte i32)
    (loop $next
      (if (i32.ge_u (local.get $from) (local.get $end))
        (then (return (i32.const 0) (i32.const 0))))
      (local.set $byte (i32.load8_u (local.get $from)))
      (local.set $from (i32.add (local.get $from) (i32.const 1)))
      (local.set $length (i32.add (local.get $length) (local.get $byte)))
      (br_if $next (i32.eq (local.get $byte) (i32.const 255))))
    (local.get $from)
    (local.get $length))

  ;; Copies to [$to, $last) from a source that does not overlap it or starts at least 16 bytes earlier.
  (func $copy (param $from i32) (param $to i32) (param $last i32)
    (loop $next
      (v128.store (local.get $to) (v128.load (local.get $from)))
      (local.set $from (i32.add (local.get $from) (i32.const 16)))
      (local.set $to (i32.add (local.get $to) (i32.const 16)))
      (br_if $next (i32.lt_u (local.get $to) (local.get $last)))))

  ;; Repeats the $offset bytes before $to. Copies single bytes until the repeated pattern is at least
  ;; 16 bytes long.
  (func $repeat (param $offset i32) (param $to i32) (param $length i32)
    (local $distance i32) (local $last i32) (local $single i32)
    (local.set $last (i32.add (local.get $to) (local.get $length)))
    (local.set $distance (local.get $offset))
    (loop $double
      (local.set $distance (i32.shl (local.get $distance) (i32.const 1)))
      (br_if $double (i32.lt_u (local.get $distance) (i32.const 16))))
    (local.set $single (i32.add (local.get $to) (i32.sub (local.get $distance) (local.get $offset))))
    (loop $next
      (i32.store8 (local.get $to) (i32.load8_u (i32.sub (local.get $to) (local.get $offset))))
      (local.set $to (i32.add (local.get $to) (i32.const 1)))
      (br_if $next (i32.lt_u (local.get $to) (local.get $single))))
    (if (i32.lt_u (local.get $to) (local.get $last))
      (then
        (call $copy
          (i32.sub (local.get $to) (local.get $distance))
          (local.get $to)
          (local.get $last))))))
