namespace Wetware.Capnp.Tests;

/// <summary>Messages that use the same memory one after another cannot reach each other.</summary>
public sealed class ReuseTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(1024)]
    public void Readers_and_builders_end_with_their_message(int segmentWords)
    {
        using var builder = new MessageBuilder(segmentWords, segmentWords);
        using var reader = new MessageReader();
        var root = Fill(builder);
        var frame = builder.ToArray();
        reader.Open(frame);
        Action[] uses = [.. Reads(reader.Root.GetStruct()), .. Reads(root.AsReader()), .. Writes(root)];
        Assert.All(uses, use => use());

        builder.Reset();
        Fill(builder);
        reader.Open(frame);

        Assert.All(uses, use => Assert.Throws<ObjectDisposedException>(use));
        Assert.Equal(frame, builder.ToArray());
    }

    [Fact]
    public void Text_in_another_segment_ends_in_zeros()
    {
        using var builder = new MessageBuilder(1, 1);
        builder.Root.SetText(new string('x', 63));
        builder.Reset();
        builder.Root.SetText(new string('y', 57));
        Assert.DoesNotContain((byte)'x', builder.ToArray());
    }

    private static StructBuilder Fill(MessageBuilder builder)
    {
        var root = builder.Root.InitStruct(new StructSize(1, 1));
        root.GetPointer(0).SetText("mine");
        return root;
    }

    private static Action[] Reads(StructReader root)
    {
        var pointer = root.GetPointer(0);
        var (text, data, list) = (pointer.GetText(), pointer.GetData(), pointer.GetList());
        return
        [
            () => root.GetInt32(0),
            () => root.GetBool(0),
            () => root.HasPointer(0),
            () => root.GetPointer(0).GetText(),
            () => pointer.GetText(),
            () => pointer.GetList(),
            () => _ = text.ToString(),
            () => _ = data.Memory,
            () => list.GetScalar<byte>(0),
            () => list.GetStruct(0),
        ];
    }

    private static Action[] Writes(StructBuilder root)
    {
        var (pointer, list) = (root.GetPointer(0), root.GetPointer(0).GetList());
        return
        [
            () => root.SetInt32(0, 1),
            () => root.AsReader(),
            () => list.SetScalar<byte>(0, 1),
            () => pointer.SetText("late"),
            root.Clear,
        ];
    }
}
