using System.Runtime.InteropServices;
using System.Text;
using Wetware.Wasmtime;
using Wetware.Wasmtime.Interop;

namespace Wetware.Wasm.Tests;

/// <summary>Converts the text format to bytes, with Wasmtime's parser.</summary>
internal static unsafe class Wat
{
    private static readonly nint s_convert = NativeLibrary.GetExport(
        NativeLibrary.Load(Library.Name, typeof(Library).Assembly, null),
        "wasmtime_wat2wasm"
    );

    public static byte[] Bytes(string text)
    {
        Vector module;
        fixed (byte* start = Encoding.ASCII.GetBytes(text))
        {
            Assert.Null(Faults.Message(((delegate* unmanaged<byte*, nint, Vector*, nint>)s_convert)(start, text.Length, &module)));
        }

        var bytes = module.Bytes.ToArray();
        ModuleApi.DeleteBytes(ref module);
        return bytes;
    }
}
