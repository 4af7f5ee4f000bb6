using System.Text;
using Wetware.Wasm;
using Wetware.Wasm.Binary;

namespace Wetware.Rom.Linker;

/// <summary>The body of a function that the linker adds. Each method appends instructions.</summary>
internal sealed class Code(LinkedModule module, FunctionType type)
{
    public const byte I64Load = 0x29;
    public const byte I64Store = 0x37;
    public const byte I32Store16 = 0x3b;
    public const byte I32Eq = 0x46;
    public const byte I32Ne = 0x47;
    public const byte I32Load8U = 0x2d;
    public const byte I64Or = 0x84;
    public const byte F64Div = 0xa3;
    public const byte I64ExtendI32S = 0xac;
    public const byte F64ConvertI64U = 0xba;

    private const byte NoResult = 0x40;

    private readonly List<byte> _bytes = [];
    private readonly List<(int At, string Function)> _calls = [];
    private int _locals;

    public FunctionType Type => type;

    /// <summary>Declares a local of type i32, and returns its index.</summary>
    public int NewLocal() => type.Parameters.Length + _locals++;

    public Code Emit(int opcode, params ReadOnlySpan<int> immediates)
    {
        _bytes.Add((byte)opcode);
        foreach (var immediate in immediates)
        {
            ModuleEditor.Encode(_bytes, immediate);
        }

        return this;
    }

    public Code Get(int local) => Emit(Op.LocalGet, local);

    public Code Set(int local) => Emit(Op.LocalSet, local);

    public Code Int(int value) => Emit(Op.I32Const).Signed(value);

    public Code Long(long value) => Emit(Op.I64Const).Signed(value);

    public Code Double(double value)
    {
        _bytes.AddRange([Op.F64Const, .. BitConverter.GetBytes(value)]);
        return this;
    }

    /// <summary>A load or a store, at an offset from the address on the stack.</summary>
    public Code Access(int opcode, int offset = 0) => Emit(opcode, 0, offset);

    /// <summary>Calls an export of the runtime, a function of the host, or a function that the linker has added.</summary>
    public Code Call(string function)
    {
        Emit(Op.Call);
        _calls.Add((_bytes.Count, function));
        return this;
    }

    public Code Drop() => Emit(Op.Drop);

    /// <summary>Starts a block, a loop or an if, without a result.</summary>
    public Code Begin(int opcode) => Emit(opcode, NoResult);

    public Code End() => Emit(Op.End);

    /// <summary>Runs instructions with memory on the C stack, whose address is in the local that they get.</summary>
    public Code WithScratch(int bytes, Action<int> emit)
    {
        var (saved, scratch) = (NewLocal(), NewLocal());
        Call("emscripten_stack_get_current").Set(saved).Int(bytes).Call("_emscripten_stack_alloc").Set(scratch);
        emit(scratch);
        return Get(saved).Call("_emscripten_stack_restore");
    }

    /// <summary>Copies bytes to the C heap, where they stay, and pushes their address.</summary>
    public Code Bytes(byte[] bytes)
    {
        var address = NewLocal();
        Int(bytes.Length).Call(RuntimeImports.Allocate).Set(address);
        return CopyTo(address, bytes).Get(address);
    }

    /// <summary>Copies a C string to the C heap, and pushes its address.</summary>
    public Code Text(string text) => Bytes(Encoding.UTF8.GetBytes(text + "\0"));

    /// <summary>Writes a line to standard error, and traps.</summary>
    public Code Fail(string message) => Print(message).Emit(Op.Unreachable);

    /// <summary>Writes a line to standard error. It needs no heap, which may be exhausted.</summary>
    public Code Print(string message)
    {
        var text = Encoding.UTF8.GetBytes(message + "\0");
        return WithScratch(text.Length, scratch => CopyTo(scratch, text).Get(scratch).Call(RuntimeImports.PrintLine));
    }

    /// <summary>The names of the functions that the code calls.</summary>
    public IEnumerable<string> Callees => _calls.Select(call => call.Function);

    /// <summary>Encodes the locals and the instructions.</summary>
    public List<byte> Encode(Func<string, int> indexOf)
    {
        List<byte> body = [1];
        ModuleEditor.Encode(body, _locals);
        body.Add((byte)ValType.I32);
        var copied = 0;
        foreach (var (at, function) in _calls)
        {
            body.AddRange(_bytes[copied..at]);
            ModuleEditor.Encode(body, indexOf(function));
            copied = at;
        }

        body.AddRange([.. _bytes[copied..], Op.End]);
        return body;
    }

    private Code CopyTo(int address, byte[] bytes) =>
        Get(address).Int(0).Int(bytes.Length).Emit(Op.BulkPrefix, Op.MemoryInit & 0xff, module.AddData(bytes), 0);

    private Code Signed(long value)
    {
        for (; value is < -0x40 or >= 0x40; value >>= 7)
        {
            _bytes.Add((byte)(value | 0x80));
        }

        _bytes.Add((byte)(value & 0x7f));
        return this;
    }
}
