namespace GitOpsOperator.Reconcile.Reporting;

/// <summary>A certificate and its expiry.</summary>
/// <param name="Name">Name of the certificate's Secret.</param>
/// <param name="Renews">When the operator renews it. After this time, something prevents it.</param>
public sealed record CertificateReport(string Name, DateTimeOffset Expires, DateTimeOffset Renews);
