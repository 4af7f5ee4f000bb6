using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Membership.Gossip.Pex;

namespace Wetware.Membership.Gossip.Wire;

/// <summary>
/// Encodes the peers that a node remembers across restarts (its sample) as a file, and decodes it (Protocol/schemas/pex.capnp). The
/// peers' records stay signed bytes, and are not verified here.
/// </summary>
internal static class PexCodec
{
    private const int HeaderBytes = 12;

    private static readonly ReaderLimits s_limits = new()
    {
        TraversalWordsMax = Limits.PexFileBytesMax / 8,
        NestingMax = 4,
        SegmentsMax = 1,
    };

    private static ReadOnlySpan<byte> Magic => "ww-pex\r\n"u8;

    /// <summary>Encodes a sample as the content of the file. <c>output</c> is only a scratch buffer for the call.</summary>
    internal static byte[] Write(PexView view, ArrayBufferWriter<byte> output)
    {
        using var builder = new MessageBuilder();
        var records = builder.InitRoot<Generated.PexView.Builder>().InitRecords(view.Count);
        for (var i = 0; i < view.Count; i++)
        {
            var record = records[i];
            record.Hop = view[i].Hop;
            record.SetEnvelope(view[i].Record.Envelope.Span);
        }

        output.ResetWrittenCount();
        output.Write(Magic);
        output.Write(new byte[sizeof(uint)]);
        builder.WritePackedTo(output);
        var file = output.WrittenSpan.ToArray();
        BinaryPrimitives.WriteUInt32LittleEndian(file.AsSpan(Magic.Length), Crc32C.Of(file.AsSpan(HeaderBytes)));
        return file;
    }

    /// <summary>Reads a file. Returns false and a short reason if the file is invalid.</summary>
    internal static bool TryRead(
        ReadOnlyMemory<byte> file,
        out List<(ulong Hop, byte[] Envelope)> records,
        [NotNullWhen(false)] out string? error
    )
    {
        records = [];
        error =
            file.Length > Limits.PexFileBytesMax ? "too long"
            : file.Length < HeaderBytes || !file.Span.StartsWith(Magic) ? "the file does not contain peers"
            : BinaryPrimitives.ReadUInt32LittleEndian(file.Span[Magic.Length..]) != Crc32C.Of(file.Span[HeaderBytes..]) ? "wrong checksum"
            : null;
        if (error is not null)
        {
            return false;
        }

        using var reader = new MessageReader(s_limits);
        try
        {
            reader.OpenPacked(file[HeaderBytes..]);
            foreach (var record in reader.GetRoot<Generated.PexView.Reader>().Records)
            {
                records.Add((record.Hop, record.Envelope.ToArray()));
            }
        }
        catch (DecodeException failure)
        {
            error = failure.Message;
        }
        finally
        {
            reader.Close();
        }

        return error is null;
    }
}
