using Wetware.Core;
using Wetware.Wasm.Binary;

namespace Wetware.Wasmtime;

/// <summary>
/// Finds where a function needs extra checks of whether the host has stopped the guest. Wasmtime checks at function entries and loops, but
/// returning from a deep recursion passes neither. So this limits the number of instructions on each path from the return of a call to the
/// next check. It reads valid WebAssembly 3.0 code.
/// </summary>
internal ref struct StopPoints(ReadOnlySpan<byte> code, int offset)
{
    // The most instructions between a call and the next check. Returning through the 65,536 frames of the default stack then takes at most
    // 17 million instructions.
    private const int Distance = 256;

    // The value of the distance on a path that has made no call since its last check.
    private const int Checked = -1;

    // For each open block, the longest distance (instructions since a call) at any branch to its end, or at the start of its else arm.
    private readonly List<int> _labels = [Checked];
    private ByteReader _reader = new(code, offset);
    private int _distance = Checked;

    /// <summary>The offsets of the instructions before which to check, in ascending order.</summary>
    public Queue<int> Find()
    {
        var points = new Queue<int>();
        while (!_reader.AtEnd)
        {
            if (_distance >= Distance)
            {
                points.Enqueue(_reader.Offset);
                _distance = Checked;
            }

            Advance(1);
            Step(_reader.U8());
        }

        Invariant.Check(_labels.Count == 0);
        return points;
    }

    private void Step(int opcode)
    {
        switch (opcode)
        {
            case Op.Block or Op.Loop or Op.If or Op.TryTable:
                Immediates.Type(ref _reader);
                for (var clauses = opcode == Op.TryTable ? _reader.U32() : 0; clauses > 0; clauses--)
                {
                    Immediates.Numbers(ref _reader, _reader.U8() < 2 ? 1 : 0);
                    Branch(Distance);
                }

                _labels.Add(opcode == Op.If ? _distance : Checked);
                break;
            case Op.Else:
                _labels[^1] = _distance = Math.Max(_distance, _labels[^1]);
                break;
            case Op.End:
                _distance = Math.Max(_distance, _labels[^1]);
                _labels.RemoveAt(_labels.Count - 1);
                break;
            case Op.Br or Op.BrIf or Op.BrTable or Op.BrOnNull or Op.BrOnNonNull:
                for (var targets = opcode == Op.BrTable ? _reader.U32() + 1 : 1; targets > 0; targets--)
                {
                    Branch(_distance);
                }

                _distance = opcode is Op.Br or Op.BrTable ? Checked : _distance;
                break;
            case Op.Call or Op.CallIndirect or Op.CallRef:
                Immediates.Skip(ref _reader, opcode);
                _distance = Math.Max(_distance, 0);
                break;
            case Op.GcPrefix when Immediates.IsCastBranch(_reader):
                Immediates.Numbers(ref _reader, 2);
                Branch(_distance);
                Immediates.Numbers(ref _reader, 2);
                break;
            default:
                Advance(opcode == Op.BulkPrefix && IsBulk(_reader) ? Distance : 0);
                Immediates.Skip(ref _reader, opcode);
                break;
        }
    }

    /// <summary>
    /// Whether the instruction is a bulk memory or table operation, which can take as long as millions of other instructions.
    /// </summary>
    private static bool IsBulk(ByteReader code) => code.U32() is >= 8 and <= 17;

    private void Advance(int instructions) => _distance += _distance == Checked ? 0 : instructions;

    private void Branch(int distance)
    {
        var label = _labels.Count - 1 - (int)_reader.U32();
        _labels[label] = Math.Max(_labels[label], distance);
    }
}
