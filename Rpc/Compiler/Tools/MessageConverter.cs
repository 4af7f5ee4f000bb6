using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Wetware.Capnp;
using Wetware.Capnp.Dynamic;
using Wetware.Capnp.Json;
using Wetware.Capnp.Text;
using Wetware.Compiler.Syntax;

namespace Wetware.Compiler.Tools;

/// <summary>Converts messages between the formats of the <c>capnp</c> tool.</summary>
/// <param name="type">The type of the messages. Only text and JSON need it.</param>
/// <param name="to">The format of the output.</param>
/// <param name="oneLine">Whether text and JSON have one line for each message.</param>
/// <param name="output">Gets the converted messages.</param>
/// <param name="bytesMax">The maximum size of each message in bytes. No part of a larger message is written.</param>
internal sealed class MessageConverter(StructSchema? type, string to, bool oneLine, Stream output, long bytesMax = Limits.TextBytesMax)
{
    private readonly LimitedOutput _converted = new(
        bytesMax,
        to is "text" or "json" ? CodecBudget.TextSubject : CodecBudget.MessageSubject
    );
    private readonly LimitedOutput _line = new(bytesMax);

    private bool IsFramed => to is "binary" or "packed";

    private StructSchema Type => type ?? throw new SchemaException("text and json need a schema and the name of a struct");

    /// <summary>Converts all messages of the input.</summary>
    public void Convert(string from, byte[] input)
    {
        switch (from)
        {
            case "text":
                ReadText(input);
                break;
            case "json":
                ReadJson(input);
                break;
            case "packed":
                var packed = new PackedInput(input, bytesMax);
                while (packed.HasMore)
                {
                    ReadBinary(from, packed.NextFrame());
                }

                break;
            default:
                ReadBinary(from, from == "flat-packed" ? new PackedInput(input, bytesMax).Segment() : input);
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
        else if (to == "text")
        {
            WriteText(printer => printer.Value(value, 0));
        }
        else
        {
            throw new SchemaException($"only a struct can be written as {to}");
        }
    }

    private void ReadBinary(string from, ReadOnlyMemory<byte> input)
    {
        // Raise the traversal limit: a message is traversed up to twice here, and may be larger than the limit for network messages.
        var words = Math.Max(Limits.TraversalWordsMax, Math.Max(input.Length / 2, bytesMax / 8));
        using var message = new MessageReader(new() { TraversalWordsMax = words });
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

            // Write the segments unchanged, so that the layout and the indexes of capabilities are preserved.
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

    private void ReadText(byte[] input)
    {
        var source = new SourceText("input", "input", input);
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
                Build(root => TextCodec.Decode(DecodeKeepingBytes(input.AsSpan(start..token.End)), root, bytesMax));
            }
        }

        if (depth > 0)
        {
            throw source.Error(start, "the message has no closing parenthesis");
        }
    }

    // Decodes UTF-8, and turns each invalid byte into a \x escape. The capnp tool prints a text's bytes unchanged, even if they are not
    // UTF-8.
    private static string DecodeKeepingBytes(ReadOnlySpan<byte> bytes)
    {
        if (Utf8.IsValid(bytes))
        {
            return Encoding.UTF8.GetString(bytes);
        }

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
            Build(root => JsonCodec.Decode(json, root, bytesMax));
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
                WriteText(printer => printer.Struct(typed(), 0));
                break;
            case "json":
                new JsonEncoder(new(_converted, !oneLine), new(bytesMax)).Root(typed());
                EndLine();
                break;
            case "canonical":
                output.Write(Canonical.Encode(root, WordsOf(root)));
                break;
            default:
                WriteBinary(root);
                break;
        }
    }

    // Measures the words that a copy of the struct needs, and checks the output limit. Many pointers can share one object, so a copy can be
    // much larger than its source.
    private int WordsOf(StructReader root)
    {
        var words = WireMeasure.Words(root) + 1;
        _converted.Require(words * 8);
        return (int)words;
    }

    private void WriteBinary(StructReader root)
    {
        using var message = new MessageBuilder(WordsOf(root));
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
        Flush();
    }

    private void WriteWords(ReadOnlySpan<byte> words)
    {
        if (to is "packed" or "flat-packed")
        {
            Packer.Pack(words, _converted);
        }
        else
        {
            _converted.Write(words);
        }
    }

    private void WriteText(Action<TextPrinter> print)
    {
        print(new(oneLine ? _converted : _line, new(bytesMax)));
        TextLayout.Indent(_line.Written.Span, _converted);
        _line.Clear();
        EndLine();
    }

    private void EndLine()
    {
        _converted.Write("\n"u8);
        Flush();
    }

    private void Flush()
    {
        output.Write(_converted.Written.Span);
        _converted.Clear();
    }
}
