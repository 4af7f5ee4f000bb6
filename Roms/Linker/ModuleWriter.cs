using System.Text;
using Wetware.Wasm;
using Wetware.Wasm.Binary;

namespace Wetware.Rom.Linker;

/// <summary>
/// Writes the runtime's module with the linker's additions. Its functions are the host's, then the runtime's own, then the added ones. The
/// number of imports changes, so every reference to a function is renumbered.
/// </summary>
internal sealed class ModuleWriter
{
    private const int PreambleBytes = 8;

    // The runtime's data and its C stack take the first 6 MiB. Its own module starts with 32 MiB, which a small program does not need.
    private const int InitialPages = 128;

    private readonly LinkedModule _module;
    private readonly ModuleDefinition _runtime;
    private readonly ModuleEditor _editor;
    private readonly List<string> _imports;
    private readonly List<FunctionType> _addedTypes;

    public ModuleWriter(LinkedModule module)
    {
        _module = module;
        _runtime = module.Runtime.Module;
        _editor = new(module.Runtime.Bytes);
        var called = module.Functions.Values.SelectMany(code => code.Callees).Where(Signatures.Host.ContainsKey);
        var kept = _runtime.Imports.Where(import => import.Module == Signatures.WasiModule).Select(import => import.Name);
        _imports = [.. called.Union(kept, StringComparer.Ordinal).Order(StringComparer.Ordinal)];
        _addedTypes = [.. _imports.Select(TypeOfHostFunction).Union(module.Functions.Values.Select(code => code.Type))];
    }

    private enum Section
    {
        Custom,
        Type,
        Import,
        Function,
        Table,
        Memory,
        Global,
        Export,
        Start,
        Element,
        Code,
        Data,
        DataCount,
        Tag,
    }

    private int FirstAdded => _imports.Count + _runtime.Bodies.Count;

    public byte[] Write()
    {
        var reader = new ByteReader(_editor.Original, 0);
        reader.Take(PreambleBytes);
        while (!reader.AtEnd)
        {
            var id = (Section)reader.U8();
            var section = _editor.Open(ref reader, out var size);
            Rewrite(id, ref section, reader.Offset);
            _editor.Close(size, reader.Offset);
        }

        AddCustomSection("name", WriteNames);
        AddCustomSection("licenses", () => _editor.Add(_module.Runtime.ReadNotices()));
        return _editor.ToArray();
    }

    private void Rewrite(Section id, ref ByteReader section, int end)
    {
        switch (id)
        {
            case Section.Type:
                Extend(ref section, end, _addedTypes, WriteType);
                break;
            case Section.Import:
                _editor.Cut(section.Offset, end);
                WriteVector(_imports, WriteImport);
                break;
            case Section.Function:
                Extend(ref section, end, _module.Functions.Values, code => _editor.Number(IndexOf(code.Type)));
                break;
            case Section.Table:
                _editor.Cut(section.Offset, end);
                _editor.Add(1, (byte)ValType.FuncRef);
                WriteLimits(_module.GatePointer + 1, _module.GatePointer + 1);
                break;
            case Section.Memory:
                _editor.Cut(section.Offset, end);
                _editor.Add(1);
                WriteLimits(InitialPages, _runtime.Memories[0].Maximum!.Value);
                break;
            case Section.Global:
                Extend(ref section, end, [ValType.I32], type => _editor.Add((byte)type, 1, Op.I32Const, 0, Op.End));
                break;
            case Section.Export:
                _editor.Cut(section.Offset, end);
                WriteExports();
                break;
            case Section.Element:
                _editor.Cut(section.Offset, end);
                WriteElements();
                break;
            case Section.DataCount:
                Recount(ref section, _module.Data.Count);
                break;
            case Section.Code:
                RewriteCode(ref section);
                break;
            case Section.Data:
                Extend(ref section, end, _module.Data, WritePassiveData);
                break;
            case Section.Tag:
                break;
            default:
                throw LinkedModule.Mismatch($"it has a section with the id {(int)id}");
        }
    }

    private static FunctionType TypeOfHostFunction(string name) =>
        Signatures.Parse(Signatures.Host.GetValueOrDefault(name) ?? throw LinkedModule.Mismatch($"it imports {name} from WASI"));

    private int IndexOf(FunctionType type) => _runtime.Types.Count + _addedTypes.IndexOf(type);

    private int IndexOf(string function)
    {
        if (_module.Functions.IndexOf(function) is >= 0 and var added)
        {
            return FirstAdded + added;
        }

        return _imports.IndexOf(function) is >= 0 and var imported ? imported : Renumber(_module.FindExport(function));
    }

    private int Renumber(uint function)
    {
        if (function >= _runtime.ImportedFunctions)
        {
            return (int)function - _runtime.ImportedFunctions + _imports.Count;
        }

        var name = _runtime.Imports[(int)function].Name;
        return IndexOf(name == "fd_close" ? RuntimeImports.Close : name);
    }

    /// <summary>Raises the count at the start of a section.</summary>
    private void Recount(ref ByteReader section, int added)
    {
        var (at, count) = (section.Offset, section.U32());
        _editor.Cut(at, section.Offset);
        _editor.Number(count + added);
    }

    /// <summary>Appends entries to a section.</summary>
    private void Extend<T>(ref ByteReader section, int end, IReadOnlyCollection<T> entries, Action<T> write)
    {
        Recount(ref section, entries.Count);
        _editor.Copy(end);
        foreach (var entry in entries)
        {
            write(entry);
        }
    }

    private void RewriteCode(ref ByteReader section)
    {
        Recount(ref section, _module.Functions.Count);
        foreach (var body in _runtime.Bodies)
        {
            _editor.Open(ref section, out var size);
            var instructions = new InstructionReader(
                new ByteReader(body.Code.Span, section.Offset - body.Code.Length),
                ModuleLimits.Default
            );
            while (!instructions.AtEnd)
            {
                var instruction = instructions.Next();
                if (instruction.Opcode is Op.Call or Op.ReturnCall or Op.RefFunc)
                {
                    _editor.Cut(instruction.Offset + 1, instructions.Offset);
                    _editor.Number(Renumber(instruction.Index));
                }
            }

            _editor.Close(size, section.Offset);
        }

        foreach (var code in _module.Functions.Values)
        {
            WriteBytes([.. code.Encode(IndexOf)]);
        }
    }

    private void WriteType(FunctionType type)
    {
        const byte Function = 0x60;
        _editor.Add(Function);
        WriteVector(type.Parameters.ToArray(), parameter => _editor.Add((byte)parameter));
        WriteVector(type.Results.ToArray(), result => _editor.Add((byte)result));
    }

    private void WriteImport(string name)
    {
        WriteName(Signatures.ModuleOf(name));
        WriteName(name);
        _editor.Add((byte)ExternKind.Function);
        _editor.Number(IndexOf(TypeOfHostFunction(name)));
    }

    private void WriteLimits(long minimum, long maximum)
    {
        _editor.Add(1);
        _editor.Number(minimum);
        _editor.Number(maximum);
    }

    private void WriteExports()
    {
        _editor.Number(2);
        WriteName("memory");
        _editor.Add((byte)ExternKind.Memory, 0);
        WriteName(RomLinker.Start);
        _editor.Add((byte)ExternKind.Function);
        _editor.Number(IndexOf(RomLinker.Start));
    }

    /// <summary>Writes the table's one segment, which starts after the null pointer, with the gate as its last entry.</summary>
    private void WriteElements()
    {
        if (_runtime.Elements is not [{ Start.Bits: 1 } segment] || 1 + segment.Items.Length != _module.GatePointer)
        {
            throw LinkedModule.Mismatch("its table is not filled by one segment");
        }

        _editor.Add(1, 0, Op.I32Const, 1, Op.End);
        WriteVector<int>([.. segment.Items.Select(item => Renumber(item.Index)), IndexOf(RomLinker.Gate)], index => _editor.Number(index));
    }

    private void WritePassiveData(byte[] bytes)
    {
        _editor.Add(1);
        WriteBytes(bytes);
    }

    /// <summary>Names the added functions, so that the stack of a trap shows which import has failed.</summary>
    private void WriteNames()
    {
        const byte FunctionNames = 1;
        _editor.Add(FunctionNames);
        var size = _editor.Blank();
        WriteVector(_module.Functions.Keys, name =>
        {
            _editor.Number(IndexOf(name));
            WriteName(name);
        });
        _editor.Fill(size, _editor.Position - size);
    }

    private void AddCustomSection(string name, Action write)
    {
        _editor.Add((byte)Section.Custom);
        var size = _editor.Blank();
        WriteName(name);
        write();
        _editor.Fill(size, _editor.Position - size);
    }

    private void WriteVector<T>(IReadOnlyCollection<T> entries, Action<T> write)
    {
        _editor.Number(entries.Count);
        foreach (var entry in entries)
        {
            write(entry);
        }
    }

    private void WriteName(string name) => WriteBytes(Encoding.UTF8.GetBytes(name));

    private void WriteBytes(ReadOnlySpan<byte> bytes)
    {
        _editor.Number(bytes.Length);
        _editor.Add(bytes);
    }
}
