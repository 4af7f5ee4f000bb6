namespace Wetware.Linearizability.Tests;

/// <summary>The default arguments make a torn copy visible.</summary>
public sealed class TornArgumentTests
{
    [Fact]
    public void A_guid_that_is_read_while_it_is_written_is_found() =>
        Assert.Throws<LinearizabilityException>(static () =>
            Linearizable
                .Of(static () => new Holder())
                .Operation(static (Holder holder, Guid id) => holder.Set(id))
                .Operation(static holder => holder.Id)
                .Explore(new() { Seed = 1 }, TestContext.Current.CancellationToken)
        );

    private sealed class Holder
    {
        public Guid Id { get; private set; }

        public void Set(Guid id) => Id = id;
    }
}
