using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using Wetware.Capnp;
using Wetware.Capnp.Dynamic;
using Wetware.Capnp.Json;
using Wetware.Capnp.Text;
using Wetware.Compiler.Syntax;

namespace Wetware.Compiler.Tools;

/// <summary>Converts messages between the formats of the reference tool.</summary>
/// <param name="type">The type of the messages. Only text and JSON need it.</param>
/// <param name="to">The format of the output.</param>
/// <param name="oneLine">Whether text and JSON have one line for each message.</param>
/// <param name="output">Gets the converted messages.</param>
internal sealed class MessageConverter(StructSchema? type, string to, bool oneLine, Stream output)
{
    private bool IsFramed => to is "binary" or "packed";

    private StructSchema Type => type ?? throw new SchemaException("text and json need a schema and the name of a struct");

    /// <summary>Converts all messages of the input.</summary>
    public void Convert(string from, byte[] input)
    {
        switch (from)
        {
            case "text":
                ReadText(new SourceText("input", "input", input));
                break;
            case "json":
                ReadJson(input);
                break;
            default:
                ReadBinary(from, from is "packed" or "flat-packed" ? Unpack(input) : input);
                break;
        }
    }

    /// <summary>Writes a constant.</summary>
    public void Write(DynamicValue value)
    {
        if (value.Type.Kind == TypeKind.Struct)
        {
            Write(value.AsStruct.Raw, () => value.AsStruct);
        }
        else
        {
            WriteText(to == "text" ? TextCodec.Encode(value) : throw new SchemaException($"only a struct can be written as {to}"));
        }
    }

    private void ReadBinary(string from, ReadOnlyMemory<byte> input)
    {
        // A message is traversed up to twice, and may be larger than one from the network.
        using var message = new MessageReader(new() { TraversalWordsMax = Math.Max(Limits.TraversalWordsMax, input.Length / 2) });
        while (!input.IsEmpty)
        {
            if (from is "binary" or "packed")
            {
                input = input[message.OpenPrefix(input)..];
            }
            else
            {
                message.OpenSegment(input);
                input = default;
            }

            // Without a copy, the layout and the indexes of capabilities stay as they are.
            if (IsFramed || (to is "flat" or "flat-packed" && message.SegmentCount == 1))
            {
                WriteSegments(message);
            }
            else
            {
                var root = message.Root.GetStruct();
                Write(root, () => new(Type, root));
            }

            message.Close();
        }
    }

    private static ReadOnlyMemory<byte> Unpack(ReadOnlySpan<byte> packed)
    {
        var words = new ArrayBufferWriter<byte>();
        var unpacker = default(Unpacker);
        while (!packed.IsEmpty || unpacker.IsInsideRun)
        {
            const int Step = 1 << 16;
            var room = words.GetSpan(Step)[..Step];
            unpacker.Unpack(ref packed, ref room);
            words.Advance(room.Length < Step ? Step - room.Length : throw new DecodeException("the packed input is cut off"));
            if (words.WrittenCount > CompilerLimits.InputBytesMax)
            {
                throw new DecodeException($"the unpacked input is larger than {CompilerLimits.InputBytesMax >> 20} MiB");
            }
        }

        return words.WrittenMemory;
    }

    private void ReadText(SourceText source)
    {
        var (start, depth) = (0, 0);
        foreach (var token in new Lexer(source).Tokens().Where(token => token.Kind != TokenKind.Comment))
        {
            start = depth == 0 ? token.Start : start;
            depth +=
                token.Is("(") ? 1
                : token.Is(")") ? -1
                : 0;
            if (depth <= 0)
            {
                Build(root => TextCodec.Decode(DecodeKeepingBytes(Encoding.Latin1.GetBytes(source.Text[start..token.End])), root));
            }
        }

        if (depth > 0)
        {
            throw source.Error(start, "the message has no closing parenthesis");
        }
    }

    // The reference tool prints the bytes of a text as they are, also where they are not UTF-8.
    private static string DecodeKeepingBytes(ReadOnlySpan<byte> bytes)
    {
        var text = new StringBuilder(bytes.Length);
        while (!bytes.IsEmpty)
        {
            var isValid = Rune.DecodeFromUtf8(bytes, out var rune, out var length) == OperationStatus.Done;
            text.Append(isValid ? rune.ToString() : "\\x" + System.Convert.ToHexString(bytes[..1]));
            bytes = bytes[(isValid ? length : 1)..];
        }

        return text.ToString();
    }

    private void ReadJson(byte[] input)
    {
        var reader = new Utf8JsonReader(input, new JsonReaderOptions { AllowMultipleValues = true, MaxDepth = JsonCodec.DepthMax });
        while (reader.Read())
        {
            var start = (int)reader.TokenStartIndex;
            reader.Skip();
            var json = input.AsMemory(start..(int)reader.BytesConsumed);
            Build(root => JsonCodec.Decode(json, root));
        }
    }

    private void Build(Action<DynamicStructBuilder> fill)
    {
        using var message = new MessageBuilder();
        var root = DynamicStructBuilder.InitRoot(message, Type);
        fill(root);
        Write(root.Raw.AsReader(), root.AsReader);
    }

    private void Write(StructReader root, Func<DynamicStructReader> typed)
    {
        switch (to)
        {
            case "text":
                WriteText(TextCodec.Encode(typed()));
                break;
            case "json":
                WriteLine(JsonCodec.Encode(typed(), !oneLine));
                break;
            case "canonical":
                output.Write(Canonical.Encode(root));
                break;
            default:
                WriteBinary(root);
                break;
        }
    }

    private void WriteBinary(StructReader root)
    {
        using var message = new MessageBuilder((int)WireMeasure.Words(root) + 1);
        message.Root.Set(root);
        WriteSegments(message);
    }

    private void WriteSegments(MessageArena message)
    {
        var segments = Enumerable.Range(0, message.SegmentCount).Select(message.GetSegmentBytes).ToArray();
        if (IsFramed)
        {
            int[] table = [segments.Length - 1, .. segments.Select(segment => segment.Length / 8), 0];
            WriteWords(MemoryMarshal.AsBytes(table.AsSpan(0, table.Length & ~1)));
        }

        Array.ForEach(segments, segment => WriteWords(segment.Span));
    }

    private void WriteWords(ReadOnlySpan<byte> words)
    {
        if (to is "packed" or "flat-packed")
        {
            var packed = new ArrayBufferWriter<byte>();
            Packer.Pack(words, packed);
            words = packed.WrittenSpan;
        }

        output.Write(words);
    }

    private void WriteText(string line) => WriteLine(oneLine ? line : TextLayout.Indent(line));

    private void WriteLine(string text) => output.Write(Encoding.UTF8.GetBytes(text + "\n"));
}
