using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Messages;

/// <summary>How a page leaves memory and returns. Its image is its arrays, each after its length. Only this process reads it.</summary>
internal sealed partial class MessagePage
{
    /// <summary>Its place in the line of the <see cref="PageCache"/>, which its copies share.</summary>
    public LinkedListNode<(int Number, int Bytes)> Node { get; } = new(default);

    /// <summary>
    /// Whether it should leave memory. Timers and groups reach their messages at random, so those stay unless they take too much.
    /// </summary>
    public bool IsCold
    {
        get
        {
            for (var i = IsWhole || Bytes <= Count * Limits.PageBytesPerMessage ? FindFrom(0) : -1; i >= 0; i = FindFrom(i + 1))
            {
                if (DueOf(i) > 0 || ReadLink(i).Group > 0)
                {
                    return false;
                }
            }

            return true;
        }
    }

    /// <summary>Writes the image, which is shorter than <see cref="Bytes"/>, and returns its length.</summary>
    public int Save(Span<byte> image)
    {
        var rest = Write(Write(Write(image, _places), _messages), _expiries);
        return image.Length - Write(Write(Write(rest, _links), _tries), _manyTries).Length;
    }

    /// <summary>Fills an empty page from an image.</summary>
    public void Load(ColdPage page, ReadOnlySpan<byte> image, int epoch)
    {
        Begin(page.Queue, page.First, epoch);
        if (MemoryMarshal.Read<int>(image) > 0)
        {
            (_messages, _expiries, _links, _tries, _manyTries, Bytes) = (null!, null, null, null, null, OverheadBytes);
        }

        Read(ref image, ref _places);
        Read(ref image, ref _messages!);
        Read(ref image, ref _expiries);
        Read(ref image, ref _links);
        Read(ref image, ref _tries);
        Read(ref image, ref _manyTries);
        foreach (ref readonly var message in _messages.AsSpan())
        {
            Count += message.State == MessageState.None ? 0 : 1;
        }

        IsClosed = true;
        Invariant.Check(image.IsEmpty && Count > 0);
    }

    /// <summary>Removes all messages, so that a whole page can be used again.</summary>
    public void Clear()
    {
        _messages.AsSpan().Clear();
        _expiries.AsSpan().Clear();
        _links.AsSpan().Clear();
        _tries.AsSpan().Clear();
        _manyTries.AsSpan().Clear();
        Count = 0;
    }

    private static Span<byte> Write<T>(Span<byte> image, T[]? column)
        where T : unmanaged
    {
        var bytes = MemoryMarshal.AsBytes(column.AsSpan());
        MemoryMarshal.Write(image, column?.Length ?? 0);
        bytes.CopyTo(image[sizeof(int)..]);
        return image[(sizeof(int) + bytes.Length)..];
    }

    private void Read<T>(ref ReadOnlySpan<byte> image, ref T[]? column)
        where T : unmanaged
    {
        var length = MemoryMarshal.Read<int>(image);
        var bytes = MemoryMarshal.AsBytes(length == 0 ? [] : (column ??= NewColumn<T>(length)).AsSpan());
        image.Slice(sizeof(int), bytes.Length).CopyTo(bytes);
        image = image[(sizeof(int) + bytes.Length)..];
    }
}
