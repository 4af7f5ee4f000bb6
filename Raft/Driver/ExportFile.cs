using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Raft.Driver.Replicas;
using Wetware.Raft.Log;

namespace Wetware.Raft.Driver;

/// <summary>
/// An exported snapshot. The file has the <see cref="Magic"/>, the CRC-32C of the rest, and the data of a snapshot, as
/// <see cref="MachineSnapshots"/> describes it. Numbers are little-endian.
/// </summary>
internal static class ExportFile
{
    /// <summary>The kind of file, and its version in the last byte.</summary>
    private static ReadOnlySpan<byte> Magic => "WW-SNAP\u0001"u8;

    /// <summary>Replaces the file atomically and durably.</summary>
    public static void Write(string path, SnapshotReader snapshot, CancellationToken cancellationToken) => AtomicFile.Write(path, file =>
        {
            using var output = new BinaryWriter(file, System.Text.Encoding.UTF8, leaveOpen: true);
            output.Write(Magic);
            output.Write(snapshot.Reference.Checksum);
            for (var offset = 0L; offset < snapshot.Reference.Bytes; )
            {
                cancellationToken.ThrowIfCancellationRequested();
                var chunk = snapshot.ReadChunk(offset);
                output.Write(chunk);
                offset += chunk.Length;
            }
        });

    /// <summary>Verifies a file, and then loads a machine from it. Returns the id of the group that it is from.</summary>
    /// <exception cref="InvalidDataException">The file is no export, or is damaged.</exception>
    public static ulong Load(string path, IStateMachine machine)
    {
        using var file = File.OpenRead(path);
        using var input = new BinaryReader(file);
        if (file.Length < Magic.Length + sizeof(uint) || !Magic.SequenceEqual(input.ReadBytes(Magic.Length)))
        {
            throw new InvalidDataException("it is not a file of ExportAsync, or is from a later release");
        }

        var expected = input.ReadUInt32();
        var start = file.Position;
        if (ChecksumOfRest(file) != expected)
        {
            throw new InvalidDataException("it is damaged or truncated");
        }

        file.Position = start;
        var roster = Roster.Decode(input.ReadBytes(input.ReadInt32()));

        // The machine gets a stream that has only its own bytes, as from a snapshot.
        using var state = new Rest(file);
        machine.Load(state);
        return roster.Group;
    }

    private static uint ChecksumOfRest(Stream file)
    {
        var checksum = Crc32C.Empty;
        var buffer = new byte[LogLimits.SnapshotChunkBytes];
        for (var read = file.Read(buffer); read > 0; read = file.Read(buffer))
        {
            checksum = Crc32C.Append(checksum, buffer.AsSpan(0, read));
        }

        return checksum;
    }

    private sealed class Rest(FileStream file) : SequentialStream(FileAccess.Read)
    {
        private readonly long _start = file.Position;

        public override long Length => file.Length - _start;

        public override long Position
        {
            get => file.Position - _start;
            set => throw new NotSupportedException();
        }

        public override int Read(Span<byte> buffer) => file.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
    }
}
