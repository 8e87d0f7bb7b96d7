;; Decompresses the elements of a raw snappy block inside the module's own memory. `pnpm generate`
;; compiles it to src/generated/snappy-block-module.ts; snappy-wasm.ts defines the memory layout.
;;
;; The memory begins with 8 bytes for each of the 256 tags, so that literals and back-references take
;; the same path. A branch between the two would be mispredicted at about every third element.
;;
;;   0: u8   length of the output; 0 for a long literal and for a 4-byte offset
;;   1: u8   size of the element in the input
;;   2: u16  mask of the offset's bits in the two bytes after the tag
;;   4: u16  the offset's bits in the tag
;;   6: i8   -1 for a literal, otherwise 0
;;
;; Copies move 16 bytes at a time, so 16 spare bytes must follow $end and $limit.
(module
  (memory (export "memory") 1)

  ;; Returns 1 if the elements in [$from, $end) are valid and fill exactly [$floor, $limit).
  ;; Returns 0 otherwise, and also at a 4-byte offset or length, which compressors do not write.
  (func (export "decompress")
    (param $from i32) (param $end i32) (param $floor i32) (param $limit i32)
    (result i32)
    (local $to i32) (local $entry i32) (local $length i32) (local $offset i32)
    (local $literal i32) (local $source i32) (local $last i32) (local $count i32)
    (local.set $to (local.get $floor))
    (block $fail
      (block $done
        (loop $element
          ;; A short element may pass $end or $limit. These checks then end the loop with a failure.
          (br_if $done (i32.ge_u (local.get $from) (local.get $end)))
          (br_if $fail (i32.ge_u (local.get $to) (local.get $limit)))
          (local.set $entry (i32.shl (i32.load8_u (local.get $from)) (i32.const 3)))
          (local.set $length (i32.load8_u (local.get $entry)))
          (local.set $literal (i32.load8_s offset=6 (local.get $entry)))
          (local.set $offset
            (i32.or
              (i32.and (i32.load16_u offset=1 (local.get $from)) (i32.load16_u offset=2 (local.get $entry)))
              (i32.load16_u offset=4 (local.get $entry))))
          ;; A literal has offset 0 and its source after the tag.
          (local.set $source
            (i32.add
              (i32.sub (local.get $to) (local.get $offset))
              (i32.and (local.get $literal) (i32.sub (i32.add (local.get $from) (i32.const 1)) (local.get $to)))))
          (br_if $fail (i32.gt_u (local.get $offset) (i32.sub (local.get $to) (local.get $floor))))
          (local.set $offset (i32.or (local.get $offset) (local.get $literal)))
          (local.set $from (i32.add (local.get $from) (i32.load8_u offset=1 (local.get $entry))))

          (block $long
            (br_if $long (i32.ge_u (i32.sub (local.get $length) (i32.const 1)) (i32.const 16)))
            (br_if $long (i32.lt_u (local.get $offset) (local.get $length)))
            (v128.store (local.get $to) (v128.load (local.get $source)))
            (local.set $to (i32.add (local.get $to) (local.get $length)))
            (br $element))

          (br_if $fail (i32.eqz (local.get $offset)))
          (if (i32.eqz (local.get $length))
            (then
              ;; The length of a long literal is in the $count bytes after the tag.
              (local.set $count (i32.sub (local.get $from) (local.get $source)))
              (br_if $fail (i32.eq (local.get $count) (i32.const 4)))
              (local.set $length
                (i32.add
                  (i32.and
                    (i32.load (local.get $source))
                    (i32.sub (i32.shl (i32.const 1) (i32.shl (local.get $count) (i32.const 3))) (i32.const 1)))
                  (i32.const 1)))
              (local.set $source (local.get $from))
              (local.set $from (i32.add (local.get $from) (local.get $length)))))
          (local.set $last (i32.add (local.get $to) (local.get $length)))
          (br_if $fail (i32.gt_u (local.get $from) (local.get $end)))
          (br_if $fail (i32.gt_u (local.get $last) (local.get $limit)))
          (loop $copy
            (v128.store (local.get $to) (v128.load (local.get $source)))
            (if (i32.lt_u (local.get $offset) (i32.const 16))
              (then
                ;; Only $offset bytes of this copy are valid. They double the pattern that is repeated.
                (local.set $to (i32.add (local.get $to) (local.get $offset)))
                (local.set $offset (i32.shl (local.get $offset) (i32.const 1))))
              (else
                (local.set $to (i32.add (local.get $to) (i32.const 16)))
                (local.set $source (i32.add (local.get $source) (i32.const 16)))))
            (br_if $copy (i32.lt_u (local.get $to) (local.get $last))))
          (local.set $to (local.get $last))
          (br $element)))
      (return
        (i32.and (i32.eq (local.get $from) (local.get $end)) (i32.eq (local.get $to) (local.get $limit)))))
    (i32.const 0)))
