using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Dotnet;

namespace Wetware.Aspire;

/// <summary>The copies of a project that form one cluster. It is running from the time at which all of them were healthy.</summary>
public sealed class WetwareClusterResource : Resource
{
    /// <summary>The endpoint at which a copy accepts nodes and clients.</summary>
    internal const string Endpoint = "wetware";

    internal WetwareClusterResource(string name)
        : base(name) { }

    internal List<DotnetProjectResource> Copies { get; } = [];

    /// <summary>The value of the setting <c>Join</c>.</summary>
    internal ReferenceExpression Addresses()
    {
        var addresses = new ReferenceExpressionBuilder();
        foreach (var (i, copy) in Copies.Index())
        {
            addresses.AppendLiteral(i == 0 ? "" : ",");
            addresses.Append($"{AddressOf(copy)}");
        }

        return addresses.Build();
    }

    internal static ReferenceExpression AddressOf(DotnetProjectResource copy) =>
        ReferenceExpression.Create($"127.0.0.1:{copy.GetEndpoint(Endpoint).Property(EndpointProperty.Port)}");
}
