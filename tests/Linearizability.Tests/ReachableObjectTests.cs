using System.Collections;
using System.Data;
using System.Linq.Expressions;
using System.Security.Claims;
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

    [Fact]
    public void A_part_that_two_objects_share_is_listed()
    {
        Assert.Contains("one ClaimsPrincipal", Passes(() => AskAsync(isLocked: false), Strict).ToString(), StringComparison.Ordinal);
        Assert.Empty(Passes(() => AskAsync(isLocked: true), Strict).Unchecked);

        static Task AskAsync(bool isLocked)
        {
            var identity = new ClaimsIdentity();
            var user = new ClaimsPrincipal(identity);
            return InParallelAsync(
                () => Locked(identity, () => identity.AddClaim(new(ClaimTypes.Role, "buyer"))),
                () => Locked(isLocked ? identity : user, () => user.IsInRole("admin"))
            );
        }
    }

    [Fact]
    public void A_cache_that_a_read_fills_is_listed_until_it_is_full()
    {
        Assert.Contains("one HttpRequestMessage", Passes(() => ReadAsync(isWarm: false), Strict).ToString(), StringComparison.Ordinal);
        Assert.Empty(Passes(() => ReadAsync(isWarm: true), Strict).Unchecked);

        static Task ReadAsync(bool isWarm)
        {
            var request = new HttpRequestMessage();
            _ = isWarm ? request.Headers : null;
            return InParallelAsync(() => _ = request.Headers, () => _ = request.Headers);
        }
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
