@0x9f11ad31255d4b63;
# Arithmetic that demonstrates capabilities: a result is an object that can be used before it is computed, and the function that computes it
# can be on either side of the connection.

interface Calculator {
  read @0 () -> (number :Float64);
  # The calculator's number.

  apply @1 (function :Function, operand :Float64) -> (next :Calculator);
  # Another calculator, whose number is the function's result for this one's number and the operand.
}

interface Function {
  call @0 (left :Float64, right :Float64) -> (number :Float64);
  # Computes the result.
}
