using Wetware.Wasm;
using Wetware.Wasm.Wasi;

namespace Wetware.Wasmtime;

/// <summary>
/// What the child process that runs a WebAssembly component reads first from its standard input. The rest of its standard input belongs to
/// the component.
/// </summary>
internal sealed record ComponentJob(byte[] Code, EngineSettings Settings, StoreOptions Limits, WasiOptions Wasi)
{
    public static ComponentJob Read(BinaryReader reader)
    {
        return new ComponentJob(
            reader.ReadBytes(reader.ReadInt32()),
            EngineSettings.Read(reader),
            new StoreOptions
            {
                MemoryPagesMax = reader.ReadUInt32(),
                TableElementsMax = reader.ReadUInt32(),
                InstancesMax = reader.ReadInt32(),
                StackBytes = reader.ReadInt32(),
                Fuel = reader.ReadInt64(),
            },
            new WasiOptions
            {
                Arguments = List(reader.ReadString),
                Environment = List(reader.ReadString).ToDictionary(static name => name, _ => reader.ReadString(), StringComparer.Ordinal),
                Preopens = List(() => new Preopen(reader.ReadString(), reader.ReadString(), reader.ReadBoolean())),
            }
        );

        T[] List<T>(Func<T> read) => Array.ConvertAll(new T[reader.ReadInt32()], _ => read());
    }

    public void Write(BinaryWriter writer)
    {
        writer.Write(Code.Length);
        writer.Write(Code);
        Settings.Write(writer);
        writer.Write(Limits.MemoryPagesMax);
        writer.Write(Limits.TableElementsMax);
        writer.Write(Limits.InstancesMax);
        writer.Write(Limits.StackBytes);
        writer.Write(Limits.Fuel ?? long.MaxValue);
        writer.Write(Wasi.Arguments.Count);
        Wasi.Arguments.ToList().ForEach(writer.Write);
        writer.Write(Wasi.Environment.Count);
        Wasi.Environment.Keys.Concat(Wasi.Environment.Values).ToList().ForEach(writer.Write);
        writer.Write(Wasi.Preopens.Count);
        foreach (var folder in Wasi.Preopens)
        {
            writer.Write(folder.GuestPath);
            writer.Write(folder.HostPath);
            writer.Write(folder.Writable);
        }
    }
}
