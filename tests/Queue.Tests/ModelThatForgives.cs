using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>A planted bug: accepts every token of a leased message, not only that of the current lease.</summary>
internal sealed class ModelThatForgives : Model
{
    protected override bool IsHeld(ModelMessage? message, LeaseToken token) => message?.State == MessageState.Leased;
}
