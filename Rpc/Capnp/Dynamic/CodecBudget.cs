namespace Wetware.Capnp.Dynamic;

/// <summary>
/// Limits the time that a text or JSON codec spends on one message, and the memory that it allocates. Small input can be costly: one word
/// of a message can describe millions of empty structs, and two characters of text can describe a large struct. Each object is charged
/// before it is allocated, even if a later value replaces it.
/// </summary>
/// <param name="bytesMax">
/// The limit on the bytes allocated. The same number is a separate limit on the steps. A step is a unit of work, about the time needed to
/// process one byte of text.
/// </param>
internal sealed class CodecBudget(long bytesMax)
{
    public const string TextSubject = "the text of the message";
    public const string MessageSubject = "the message";

    /// <summary>The minimum number of steps that printing a struct costs, even if the struct is empty.</summary>
    private const int StructSteps = 64;

    private readonly long _bytesMax = Checked(bytesMax);
    private long _steps;
    private long _words;

    public static long Checked(long bytesMax)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(bytesMax);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(bytesMax, Limits.CodecBytesMax);
        return bytesMax;
    }

    public static SchemaException TooLong(string subject, long bytesMax) => new($"{subject} would be longer than {bytesMax} bytes");

    /// <summary>Creates the budget for parsing a text into a root struct.</summary>
    public static CodecBudget ForReading(int textLength, StructSchema root, long bytesMax)
    {
        var budget = new CodecBudget(bytesMax);
        if (textLength > bytesMax)
        {
            throw new SchemaException($"{TextSubject} is longer than {bytesMax} bytes");
        }

        budget.Words(1 + root.Size.TotalWords);
        return budget;
    }

    public void Steps(long count)
    {
        if ((_steps += count) > _bytesMax)
        {
            throw new SchemaException($"the message has too many parts for the limit of {_bytesMax} bytes");
        }
    }

    /// <summary>Charges the steps for printing a struct. Absent fields take time too.</summary>
    public void Print(int fields) => Steps(Math.Max(StructSteps, fields));

    public DynamicStructBuilder InitStruct(DynamicStructBuilder target, FieldSchema field)
    {
        Words(field.IsGroup ? 0 : target.TypeOf(field).Struct.Size.TotalWords);
        return target.InitStruct(field);
    }

    public DynamicListBuilder InitList(TypeSchema element, PointerBuilder target, int count)
    {
        if (element.Kind == TypeKind.Struct)
        {
            Structs(element.Struct.Size, count);
        }
        else
        {
            Elements(Wire.BitsOf(element.ElementSize), count);
        }

        return DynamicListBuilder.Init(element, target, count);
    }

    /// <summary>Charges the memory of a list of structs.</summary>
    public void Structs(StructSize size, int count) => Words(1 + ((long)count * size.TotalWords));

    /// <summary>Charges the memory of a text, and returns the text.</summary>
    public string Text(string text)
    {
        Elements(8, System.Text.Encoding.UTF8.GetByteCount(text) + 1L);
        return text;
    }

    /// <summary>Charges the memory of data, or of a text with its NUL terminator, and returns the bytes.</summary>
    public byte[] Bytes(byte[] bytes, bool isText = false)
    {
        Elements(8, bytes.Length + (isText ? 1L : 0));
        return bytes;
    }

    public void Words(long count)
    {
        if ((_words += count) * 8 > _bytesMax)
        {
            throw TooLong(MessageSubject, _bytesMax);
        }
    }

    private void Elements(int bits, long count) =>
        Words(
            count <= Limits.ListElementsMax
                ? Wire.WordsOfBits(count * bits)
                : throw new SchemaException($"a list or text has more than {Limits.ListElementsMax} elements")
        );
}
