using FsCheck.Fluent;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Sessions;
using Wetware.Testing;

namespace Wetware.Host.Tests.Sessions;

/// <summary>What the text of a grant allows.</summary>
public sealed class SessionGrantTests
{
    private static readonly string[] s_texts =
    [
        "all",
        "view",
        "queues",
        "queues.publish",
        "queues=a/*",
        "queues.publish=a/b*",
        "queues.consume=a/b",
        "queues.manage=*",
        "anchors.read=/a/*",
        "anchors=/a",
        "processes",
        "member-admin.read",
    ];

    private static readonly (string Service, string Action, string Name)[] s_uses =
    [
        .. from service in new[] { ServiceNames.Queues, ServiceNames.Anchors, ServiceNames.MemberAdmin, ServiceNames.View }
        from action in new[] { "publish", "consume", "manage", "read", "write", "change" }
        from name in new[] { "", "a", "a/", "a/b", "a/bc", "a/c", "b", "á" }
        select (service, action, name),
    ];

    /// <summary>Two sections together allow exactly what one of them allows, however their names overlap.</summary>
    [Fact]
    public void Grants_add_up() => Property.Check(Gen.Elements(s_texts).ListOf().Two(), static both =>
        {
            var (one, other) = (SessionGrant.Parse(both.Item1), SessionGrant.Parse(both.Item2));
            var all = one.Or(other);
            return all.IsSame(other.Or(one))
                && all.IsSame(SessionGrant.Parse(both.Item1.Concat(both.Item2)))
                && s_uses.All(use =>
                    all.Allows(use.Service, use.Action, use.Name)
                    == (one.Allows(use.Service, use.Action, use.Name) || other.Allows(use.Service, use.Action, use.Name))
                );
        });

    [Theory]
    [InlineData("queues.publish=a/*", "a/b", true)]
    [InlineData("queues.publish=a/*", "a", false)]
    [InlineData("queues.publish=a/*", "A/b", false)]
    [InlineData("queues.publish=a", "a", true)]
    [InlineData("queues.publish=a", "ab", false)]
    [InlineData("queues.publish=caf\u00e9/*", "caf\u00e9/x", true)]
    [InlineData("queues.publish=caf\u00e9/*", "cafe\u0301/x", false)]
    [InlineData("queues.consume=*", "a", false)]
    public void A_pattern_is_a_name_or_the_start_of_names(string grant, string name, bool isAllowed) =>
        Assert.Equal(isAllowed, SessionGrant.Parse(grant).Allows(ServiceNames.Queues, "publish", name));

    [Theory]
    [InlineData("", "is not a grant")]
    [InlineData("queues=", "is not a grant")]
    [InlineData("queues.publsh=a", "'queues' has no 'publsh'; did you mean 'publish'?")]
    [InlineData("queues=a*b", "a star can only be the last character")]
    [InlineData("view=a", "'view' can only be granted as a whole")]
    [InlineData("anchors=/jobs/../secret", "write the path without '.', '..'")]
    [InlineData("processes.count-max=many", "the value must be a whole number")]
    [InlineData("processes.count-max=-1", "the value of a limit is missing or invalid")]
    [InlineData("queues.bytes-max=1,5GiB", "write a decimal point")]
    [InlineData("all=a", "'all' has no actions and names")]
    public void An_invalid_grant_is_explained(string grant, string part) =>
        Assert.Contains(part, Assert.Throws<WetwareOptionsException>(() => SessionGrant.Parse(grant)).Message, StringComparison.Ordinal);
}
