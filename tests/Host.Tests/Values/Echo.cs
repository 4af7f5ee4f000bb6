using Wetware.Client;

namespace Wetware.Host.Tests.Values;

/// <summary>Stores, publishes and returns one value for each command.</summary>
internal sealed class Echo<TCommand, T>(Func<TCommand, T> result, bool publishes = true) : JsonMachine<Box<T>, TCommand, TCommand, T>
{
    public override T Query(TCommand query) => result(query);

    protected override T Apply(TCommand command)
    {
        var value = State.Value = result(command);
        if (publishes)
        {
            Publish("out", value);
        }

        return value;
    }
}
