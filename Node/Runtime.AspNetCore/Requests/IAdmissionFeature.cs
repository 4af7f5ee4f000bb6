using Microsoft.AspNetCore.Http;

namespace Wetware.AspNetCore.Requests;

/// <summary>A feature of a connection whose server closes those of strangers first.</summary>
internal interface IAdmissionFeature
{
    /// <summary>Keeps the connection of an admitted request until its response is complete.</summary>
    void Keep(HttpResponse response);
}
