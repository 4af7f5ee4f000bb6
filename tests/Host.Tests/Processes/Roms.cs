using Wetware.Host.Services.Processes;
using Wetware.Wasmtime;

namespace Wetware.Host.Tests.Processes;

/// <summary>The programs for tests, built by Guests/build.sh.</summary>
internal static class Roms
{
    public static byte[] Worker { get; } = Load("worker");

    public static byte[] Rude { get; } = Load("rude");

    /// <summary>The sample.</summary>
    public static byte[] Family { get; } = Load("family");

    /// <summary>The sample that starts a program on another node.</summary>
    public static byte[] Hello { get; } = Load("hello");

    /// <summary>Misbehaves as an item processor.</summary>
    public static byte[] Item { get; } = Load("item");

    /// <summary>The sample that processes items.</summary>
    public static byte[] Extract { get; } = Load("extract");

    /// <summary>The sample in Rust.</summary>
    public static byte[] Shout { get; } = Load("shout");

    /// <summary>The sample with a callback.</summary>
    public static byte[] Listen { get; } = Load("listen");

    /// <summary>Starts itself on one node after another.</summary>
    public static byte[] Tree { get; } = Load("tree");

    public static ProcessOptions On(string engine) =>
        new()
        {
            Engines = [new WasmtimeEngine()],
            Engine = engine,
            CodeBytesMax = 0,
        };

    /// <summary>The same program with an empty section at its end that extends it to the given size.</summary>
    public static byte[] Padded(byte[] rom, int bytes)
    {
        // The section's id, its length in five bytes of LEB128, and its empty name.
        const int Header = 6;
        var padded = new byte[bytes];
        rom.CopyTo(padded, 0);
        var length = bytes - rom.Length - Header;
        for (var i = 1; i < Header; i++)
        {
            padded[rom.Length + i] = (byte)((length & 0x7f) | (i < Header - 1 ? 0x80 : 0));
            length >>= 7;
        }

        return padded;
    }

    /// <summary>Loads a program by its file name.</summary>
    public static byte[] Load(string name)
    {
        using var stream = typeof(Roms).Assembly.GetManifestResourceStream(name + ".wasm")!;
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        return bytes;
    }
}
