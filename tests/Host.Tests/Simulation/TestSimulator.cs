using System.Reflection;
using Wetware.Testing;
using Wetware.Testing.Deterministic.Os;
using Wetware.Testing.Deterministic.Runs;
using Xunit.Sdk;
using Xunit.v3;

namespace Wetware.Host.Tests.Simulation;

/// <summary>Runs tests one at a time in one worker of the cluster simulator, which compiles their common code only once.</summary>
internal sealed class TestSimulator(CancellationToken stop) : IDisposable
{
    private readonly SemaphoreSlim _turn = new(1);
    private ClusterCampaign? _campaign;

    public async Task RunAsync(IXunitTest test)
    {
        string[] call =
        [
            test.TestMethod.TestClass.TestClassName,
            test.TestMethod.MethodName,
            .. test.TestMethodArguments.Select(static value => SerializationHelper.Instance.Serialize(value)),
        ];
        var plan = new RunPlan(Property.Seed());
        var options = ClusterSimulatorOptions.Default;
        await _turn.WaitAsync(stop);
        try
        {
            _campaign ??= new(InvokeAsync, options, [], stop);
            var result = await _campaign.RunAsync(plan, string.Join('\n', call));
            Assert.True(result.Problem is null, $"{result.Text}\n{result.Log}\nWW_SEED={plan} repeats this run");
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose()
    {
        _campaign?.Dispose();
        _turn.Dispose();
    }

    /// <summary>Runs in the simulator's worker process.</summary>
    private static async Task InvokeAsync(SimulatedCluster cluster)
    {
        Kernel.Current.Network.AllowsClosedPorts = true;
        var call = cluster.Argument.Split('\n');
        var type = Type.GetType(call[0], throwOnError: true)!;
        var instance = Activator.CreateInstance(type);
        if (instance is IAsyncLifetime lifetime)
        {
            await lifetime.InitializeAsync();
        }

        var arguments = Array.ConvertAll(call[2..], SerializationHelper.Instance.Deserialize);
        await (
            type.GetMethod(call[1])!.Invoke(instance, BindingFlags.DoNotWrapExceptions, null, arguments, null) as Task ?? Task.CompletedTask
        );
        if (instance is IAsyncDisposable disposable)
        {
            await disposable.DisposeAsync();
        }
        else
        {
            (instance as IDisposable)?.Dispose();
        }
    }
}
