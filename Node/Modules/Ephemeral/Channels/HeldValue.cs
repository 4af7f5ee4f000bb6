using Wetware.Capnp;
using Wetware.Core;

namespace Wetware.Host.Services.Channels;

/// <summary>
/// A deep copy of a value in a Cap'n Proto message, including its capabilities. The copy outlives the message, and owns the capabilities.
/// </summary>
internal sealed class HeldValue : IDisposable
{
    private readonly MessageBuilder _message;

    private HeldValue(MessageBuilder message)
    {
        _message = message;
        Bytes = message.SizeBytes + Limits.ChannelValueOverheadBytes + ((long)message.Capabilities.Count * Limits.ChannelCapabilityBytes);
    }

    /// <summary>Its approximate memory in bytes.</summary>
    public long Bytes { get; }

    /// <summary>The content. Valid until this object is disposed.</summary>
    public PointerReader Content => _message.AsReader();

    /// <summary>Whether the content is a list of bytes.</summary>
    public bool IsData => Content.Kind == PointerKind.List && Content.GetList().ElementSize == ElementSize.Byte;

    /// <summary>Copies a channel's value from its bytes.</summary>
    /// <exception cref="WetwareException">The value is too large.</exception>
    public static HeldValue From(DataReader data) =>
        From(message => message.Root.SetData(data.Span), ExceededLimit.Of(Limits.ChannelValueBytesMax), "a value of a channel");

    /// <summary>Copies a channel's value from a message.</summary>
    /// <exception cref="WetwareException">The value is too large.</exception>
    public static HeldValue From(PointerReader wire) =>
        From(message => message.Root.Set(wire), ExceededLimit.Of(Limits.ChannelValueBytesMax), "a value of a channel");

    /// <summary>Copies a struct from a message.</summary>
    /// <exception cref="WetwareException">The struct is too large.</exception>
    public static HeldValue From(StructReader wire, ExceededLimit limit, string what) =>
        From(message => message.Root.Set(wire), limit, what);

    /// <summary>Copies the value to a message.</summary>
    public void Write(PointerBuilder wire) => wire.Set(Content);

    public void Dispose() => _message.Dispose();

    private static HeldValue From(Action<MessageBuilder> copy, ExceededLimit limit, string what)
    {
        // The first segment contains only the root pointer, so that all content goes into new segments, which the budget below counts. It
        // also keeps short values small.
        var message = new MessageBuilder(firstSegmentWords: 1);
        try
        {
            message.EnterBudget(new BuildBudget(limit.Value));
            copy(message);
            var value = new HeldValue(message);
            Invariant.Check(value.Bytes >= Limits.ChannelValueOverheadBytes);
            if (value.Bytes <= limit.Value)
            {
                return value;
            }
        }
        catch (BuildBudgetException)
        {
            // The value is rejected below.
        }
        catch
        {
            message.Dispose();
            throw;
        }

        message.Dispose();
        throw new WetwareException(
            FailureReason.TooLarge,
            $"{what} has at most {limit.Value} bytes, with {Limits.ChannelCapabilityBytes} for each capability"
        )
        {
            Limit = limit,
        };
    }
}
