using Wetware.Client;

namespace Wetware.Host.Tests.Values;

/// <summary>Stores one value, which need not be a valid message.</summary>
internal sealed class Keeper<T> : JsonMachine<Box<T>, int, int, int>
{
    public override int Query(int query) => 0;

    protected override int Apply(int command) => 0;
}
