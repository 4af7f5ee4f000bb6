namespace Wetware.Capnp;

/// <summary>The limits of the encoding: what each counts, what happens when it is reached, and the reason for its value.</summary>
internal static class Limits
{
    /// <summary>
    /// The maximum number of words (8 bytes) that can be read from one message: 64 MiB, as in the C++ implementation. Reading more
    /// throws, except for repeated reads of a valid message; see <see cref="ReaderLimits.CountsRepeatedReads"/>.
    /// </summary>
    public const long TraversalWordsMax = 8 * 1024 * 1024;

    /// <summary>The deepest nesting of pointers in a received message. It limits recursion. Following a deeper one throws.</summary>
    public const int NestingMax = 64;

    /// <summary>
    /// The deepest nesting of pointers in a message that this process built. Following a deeper one throws. Recursion to this depth always
    /// fits on the stack.
    /// </summary>
    public const int BuilderNestingMax = 1024;

    /// <summary>
    /// The maximum number of segments in a received message. It limits the size of the segment table. A message with more is malformed.
    /// </summary>
    public const int SegmentsMax = 512;

    /// <summary>
    /// The maximum size in bytes of the text or JSON form of one message, and of a message that is parsed from text: the same as for a
    /// received message. Exceeding it throws, because a few bytes in one form can expand to many in the other. A codec's caller can pass
    /// another limit.
    /// </summary>
    public const long TextBytesMax = TraversalWordsMax * 8;

    /// <summary>
    /// The highest limit in bytes that a codec's caller can pass, because the output is one array. Passing a higher one throws.
    /// </summary>
    public const long CodecBytesMax = 1_000_000_000;

    /// <summary>
    /// The words by which one pass over a message may exceed its size. Valid messages need some, because an element without a size counts
    /// as a word. With more, repeated reads count against the traversal limit.
    /// </summary>
    internal const int AmplificationWordsMax = 64 * 1024;

    /// <summary>The characters after which a reader's <c>ToString</c> ends with "...", because it is for logs and debuggers.</summary>
    internal const int PrintedCharactersMax = 64 * 1024;

    /// <summary>Bytes of the first segment of a new message. Most RPC calls fit into it. A larger message gets further segments.</summary>
    internal const int FirstSegmentBytes = 8 * 1024;

    /// <summary>
    /// The maximum size in bytes of each segment after the first, unless one object is larger. Each new segment is as large as the whole
    /// message so far, up to this size.
    /// </summary>
    internal const int NextSegmentBytesMax = 16 * 1024 * 1024;

    /// <summary>The most bytes that a reader or builder keeps for its next message. The rest returns to the array pool.</summary>
    internal const int RetainedBytesMax = 1024 * 1024;

    /// <summary>
    /// The maximum size of a segment in words, because positions are 32-bit byte offsets into an array. Allocating a larger segment throws.
    /// </summary>
    internal const int SegmentWordsMax = 0x7FFF_FFC0 / 8;

    /// <summary>
    /// The maximum number of elements in a list, because a pointer has 29 bits for the count. Creating a longer list throws.
    /// </summary>
    internal const int ListElementsMax = (1 << 29) - 1;

    /// <summary>The maximum number of capabilities in one message, far more than any use needs. Adding another one throws.</summary>
    internal const int CapabilitiesMax = 1 << 20;

    /// <summary>
    /// The maximum number of fields of a struct, values of an enum, or methods of an interface, because ordinals have 16 bits. A schema
    /// that declares more is malformed.
    /// </summary>
    internal const int SchemaMembersMax = 1 << 16;

    /// <summary>Checks a count in a schema before memory is allocated for it.</summary>
    internal static int CheckedCount(int count) =>
        count <= SchemaMembersMax ? count : throw new DecodeException("a schema declares too many members");
}
