using System.Diagnostics.CodeAnalysis;
using Wetware.Linearizability;

namespace Wetware.Testing.Tests.Tutorial;

/// <summary>The planted bugs of docs/start/find-bugs.md. Each is found, and shrunk to at most six calls.</summary>
[SuppressMessage("Usage", "xUnit1051", Justification = "The manual shows this code.")]
public sealed class TutorialTests(ITestOutputHelper output)
{
    [Fact]
    public void The_first_test_of_the_readme_finds_that_a_queue_is_not_thread_safe()
    {
        var failure = Assert.Throws<LinearizabilityException>(() =>
        {
            Linearizable
                .Of(() => new Queue<int>())
                .Operation((Queue<int> queue, int item) => queue.Enqueue(item))
                .Operation(queue => queue.Dequeue())
                .Explore();
        });
        Expect(failure, "data race");
    }

    [Fact]
    public void An_overdraft_is_found_without_a_model()
    {
        var failure = Assert.Throws<LinearizabilityException>(() =>
        {
            Linearizable
                .Of(() => new Account())
                .Operation((Account account, int amount) => account.Deposit(amount))
                .Operation((Account account, int amount) => account.Withdraw(amount))
                .Explore();
        });
        Expect(failure, "not linearizable");
    }

    /// <summary>This seed first finds six deposits whose sum is exactly one withdrawal.</summary>
    [Fact]
    public void An_overdraft_shrinks_although_its_amounts_depend_on_each_other()
    {
        var subject = Linearizable
            .Of(() => new Account())
            .Operation((Account account, int amount) => account.Deposit(amount))
            .Operation((Account account, int amount) => account.Withdraw(amount));

        Expect(Assert.Throws<LinearizabilityException>(() => subject.Explore(new() { Seed = 4701348259908606591 })), "not linearizable");
    }

    [Fact]
    public void A_lost_update_is_found()
    {
        var options = new ExploreOptions { Seed = 1 };
        var failure = Assert.Throws<LinearizabilityException>(() =>
        {
            Ledger.Spec.Explore(Ledger.Calls, () => new Bank(), (bank, call) => bank.Execute(call), options);
        });
        Expect(failure, "not linearizable");
    }

    [Fact]
    public async Task A_stale_read_is_found()
    {
        var options = new ExploreOptions { Seed = 1 };
        var failure = await Assert.ThrowsAsync<LinearizabilityException>(async () =>
        {
            await Ledger.Spec.ExploreAsync(
                Ledger.Calls,
                () => Task.FromResult(new CachedBank()),
                (bank, call) => bank.ExecuteAsync(call),
                options
            );
        });
        Expect(failure, "not linearizable");
    }

    [Fact]
    public void A_forgotten_field_is_found_and_named()
    {
        var options = new SimulatorOptions { Seed = 1 };
        var failure = Assert.Throws<SimulationException>(() =>
        {
            var machine = new SimulatedMachine<Call, int>(
                new("bank", () => new ReplicatedBank()),
                Encode: call => [(byte)call.From, (byte)call.To, (byte)call.Amount],
                Decode: (_, reply) => BitConverter.ToInt32(reply)
            );
            Ledger.Spec.Simulate(Ledger.Calls, machine, options);
        });
        Assert.Equal(SimulationProblem.IncompleteSnapshot, failure.Problem);
        Expect(failure, "field Receipts was 1, and is 0 after Load");
    }

    private void Expect(LinearizabilityException failure, string text)
    {
        output.WriteLine(failure.Message);
        Assert.Contains(text, failure.Message, StringComparison.Ordinal);
        Assert.InRange(failure.Calls, 2, 6);
    }
}
