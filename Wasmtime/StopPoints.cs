using Wetware.Core;
using Wetware.Wasm.Binary;

namespace Wetware.Wasmtime;

/// <summary>
/// Finds where a function needs further checks for a stop. Wasmtime checks at entries and loops, but the way back from a deep recursion
/// has neither. So this bounds each path from a call to the next check. It reads valid code of WebAssembly 3.0.
/// </summary>
internal ref struct StopPoints(ReadOnlySpan<byte> code, int offset)
{
    // With the 65,536 frames of the default stack, a way back then has 17 million instructions.
    private const int Distance = 256;

    // The distance on a path without a call since its last check.
    private const int Checked = -1;

    private const int GcPrefix = 0xfb;
    private const int CallRef = 0x14;

    // For each open block, the longest distance with which a branch leaves it, or its other arm starts.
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
                SkipType();
                for (var clauses = opcode == Op.TryTable ? _reader.U32() : 0; clauses > 0; clauses--)
                {
                    Skip(_reader.U8() < 2 ? 1 : 0);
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
            case Op.Br or Op.BrIf or Op.BrTable or 0xd5 or 0xd6:
                for (var targets = opcode == Op.BrTable ? _reader.U32() + 1 : 1; targets > 0; targets--)
                {
                    Branch(_distance);
                }

                _distance = opcode is Op.Br or Op.BrTable ? Checked : _distance;
                break;
            case Op.Call or Op.CallIndirect or CallRef:
                Skip(opcode == Op.CallIndirect ? 2 : 1);
                _distance = Math.Max(_distance, 0);
                break;
            case GcPrefix:
                StepGc(_reader.U32());
                break;
            case 0xfc:
                StepBulk(_reader.U32());
                break;
            case 0xfd:
                SkipVector(_reader.U32());
                break;
            default:
                SkipPlain(opcode);
                break;
        }
    }

    private void Advance(int instructions) => _distance += _distance == Checked ? 0 : instructions;

    private void Branch(int distance)
    {
        var label = _labels.Count - 1 - (int)_reader.U32();
        _labels[label] = Math.Max(_labels[label], distance);
    }

    // The numbers from here on are those of the core specification, section 5.4.
    private void StepGc(uint code)
    {
        if (code is 24 or 25)
        {
            Skip(1);
            Branch(_distance);
        }

        Skip(
            code is 15 or > 25 ? 0
            : code is (>= 2 and <= 5) or (>= 8 and <= 10) or (>= 17 and <= 19) or 24 or 25 ? 2
            : 1
        );
    }

    /// <summary>One such instruction can take as long as millions of others.</summary>
    private void StepBulk(uint code)
    {
        if (code is >= 8 and <= 17)
        {
            Skip(code is 8 or 10 or 12 or 14 ? 2 : 1);
            Advance(Distance);
        }
    }

    private void SkipVector(uint code)
    {
        if (code is <= 11 or (>= 84 and <= 93))
        {
            SkipAccess();
        }

        _reader.Take(
            code is 12 or 13 ? 16u
            : code is (>= 21 and <= 34) or (>= 84 and <= 91) ? 1u
            : 0u
        );
    }

    private void SkipPlain(int opcode)
    {
        switch (opcode)
        {
            case >= Op.I32Load and <= Op.I64Store32:
                SkipAccess();
                break;
            case Op.F32Const or Op.F64Const:
                _reader.Take(opcode == Op.F32Const ? 4u : 8u);
                break;
            case Op.SelectTyped:
                Skip(1);
                SkipType();
                break;
            case Op.ReturnCallIndirect:
                Skip(2);
                break;
            case Op.Throw or Op.ReturnCall or 0x15 or Op.RefNull or Op.RefFunc:
            case (>= Op.LocalGet and <= Op.TableSet) or (>= Op.MemorySize and <= Op.I64Const):
                Skip(1);
                break;
        }
    }

    private void SkipAccess() => Skip((_reader.U32() & 0x40) == 0 ? 1 : 2);

    private void SkipType() => Skip(_reader.Peek() is 0x63 or 0x64 ? 2 : 1);

    private void Skip(int numbers)
    {
        while (numbers > 0)
        {
            numbers -= _reader.U8() < 0x80 ? 1 : 0;
        }
    }
}
