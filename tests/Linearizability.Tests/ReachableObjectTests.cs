using System.Collections;
using System.Data;
using System.Linq.Expressions;
using System.Text.Json;
using static Wetware.Linearizability.Tests.Scenarios;

namespace Wetware.Linearizability.Tests;

/// <summary>The race detector checks what the operands of a call reach, or the pass lists them.</summary>
public sealed class ReachableObjectTests
{
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [Long]
    public void A_conflict_on_a_part_of_a_part_is_listed_and_fails_a_strict_test(int depth)
    {
        Assert.Contains("one HttpContentHeaders", Passes(() => PrintAsync(depth, isLocked: false)).ToString(), StringComparison.Ordinal);
        Assert.StartsWith("possible data race", Fails(() => PrintAsync(depth, isLocked: false), Strict), StringComparison.Ordinal);
        Assert.Empty(Passes(() => PrintAsync(depth, isLocked: true), Strict).Unchecked);
    }

    [Fact]
    [Long]
    public void Parts_that_form_a_cycle_are_followed_once()
    {
        Assert.Empty(Passes(CopyAsync, Strict).Unchecked);

        static Task CopyAsync()
        {
            var table = new DataSet().Tables.Add();
            return InParallelAsync(() => table.Copy(), () => table.Copy());
        }
    }

    [Theory]
    [InlineData(255, false)]
    [InlineData(256, true)]
    [Long]
    public void An_operand_that_reaches_too_many_objects_is_listed(int items, bool isListed) =>
        Assert.Equal(isListed, IsListed(() => JsonSerializer.Serialize(Enumerable.Repeat(new List<int>(), items).ToList())));

    [Fact]
    [Long]
    public void An_expression_that_was_compiled_before_the_test_is_listed_if_it_has_state()
    {
        var clear = Expression.Call(Expression.Constant(new List<int>()), nameof(IList.Clear), null);
        Assert.True(IsListed(Expression.Lambda<Action>(clear).Compile()));
        Assert.False(IsListed(Expression.Lambda<Action>(Expression.Empty()).Compile()));
    }

    [Fact]
    [Long]
    public void Enumerating_a_synchronized_wrapper_is_listed()
    {
        Assert.True(IsListed(static () => _ = ArrayList.Synchronized([]).Cast<object>().ToList()));
        Assert.False(IsListed(static () => ArrayList.Synchronized([]).Add(1)));
    }

    private static bool IsListed(Action action) =>
        Passes(() => InParallelAsync(() => action(), () => action())).Unchecked.Any(static gap => gap.Kind == GapKinds.ReachableObjects);

    private static Task PrintAsync(int depth, bool isLocked)
    {
        var request = new HttpRequestMessage { Content = new StringContent("a") };
        object message = depth == 2 ? request : new HttpResponseMessage { RequestMessage = request };
        var gate = new object();
        return InParallelAsync(
            () => Locked(gate, () => request.Content.Headers.Add("a", "b")),
            () => Locked(isLocked ? gate : new(), () => _ = message.ToString())
        );
    }
}
