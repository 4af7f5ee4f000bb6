namespace Wetware.Wasm.Tests;

/// <summary>Runs alone, because it takes all that the process has for guests.</summary>
[CollectionDefinition(nameof(CrowdTests), DisableParallelization = true)]
[Collection(nameof(CrowdTests))]
public class CrowdTests
{
    [Theory]
    [MemberData(nameof(Guests.Engines), MemberType = typeof(Guests))]
    public void Too_many_instances_are_refused_and_the_process_goes_on(string engine)
    {
        var module = Guests.Engine(engine).Compile(Guests.Misbehaving());
        using (var crowd = new Store(new StoreOptions { InstancesMax = 40_000 }))
        {
            Assert.Throws<LinkException>(() => Enumerable.Range(0, 40_001).Select(_ => module.Instantiate(crowd, new Imports())).ToList());
            Spec.SpecTests.OnGuestThread(GC.Collect);
        }

        using var store = new Store();
        Assert.Equal(3, module.Instantiate(store, new Imports()).Call("recurse", Value.From(3))[0].AsI32());
    }
}
