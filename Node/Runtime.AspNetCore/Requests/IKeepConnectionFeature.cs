using Microsoft.AspNetCore.Http;

namespace Wetware.AspNetCore.Requests;

/// <summary>A feature of an HTTP connection whose server closes unauthenticated connections first when it has too many.</summary>
internal interface IKeepConnectionFeature
{
    /// <summary>Protects the connection of an authorized request from being closed until its response is complete.</summary>
    void Keep(HttpResponse response);
}
